"""Writes recorded.json from protoc and Google's Python library. Run it here, after `pip install grpcio-tools`."""
import base64, json, os, subprocess, sys, tempfile
from google.protobuf import descriptor_pb2, descriptor_pool, json_format, message_factory

ORDER = {
    "orderId": "-9223372036854775808", "big": "18446744073709551615", "lines": [{"sku": "ž", "count": 4294967295}, {}],
    "bySku": {"a": {"sku": "a"}}, "flags": {"-5": False}, "state": "VOID", "remark": "", "cash": {"cents": "-1"},
    "deltas": [-1, 2147483647, -2147483648], "hashes": ["1", "9007199254740993"], "weight": 0.1, "ratio": "-Infinity",
    "token": "AP8=", "a": -1, "b": "-2", "c": 4294967295, "d": "-9223372036854775808", "e": -1, "f": True,
    "created": "0001-01-01T00:00:00.120Z", "wait": "-0.000000005s", "extra": {"a": [None, 1.5, "x", True, {}]},
    "details": [{"@type": "type.googleapis.com/acme.opt.Money", "cents": "5"},
                {"@type": "type.googleapis.com/google.protobuf.Duration", "value": "1s"}],
    "limit": "0", "mask": "orderId,parent.bySku", "parent": {"state": 7},
}
SAMPLES = {
    "options": ("acme.opt.Rule", {"limits": ["1"]}),
    "order": ("acme.shop.Order", ORDER),
    "legacy": ("Legacy", {"id": "0", "kind": "TWO", "plain": [1, 2], "dense": [1, 2], "item": [{"name": "n"}], "[tag]": "t"}),
    "edition": ("acme.next.Event", {"id": 0, "count": 0, "codes": [1, 2], "cause": {"id": 1}, "totals": {"": 0}}),
}
recorded = {}
for name, (type_name, sample) in SAMPLES.items():
    with tempfile.TemporaryDirectory() as directory:
        out = os.path.join(directory, "set")
        subprocess.run([sys.executable, "-m", "grpc_tools.protoc", "-I.", "--include_imports", "-o", out, name + ".proto"], check=True)
        files = descriptor_pb2.FileDescriptorSet.FromString(open(out, "rb").read()).file
        subprocess.run([sys.executable, "-m", "grpc_tools.protoc", "-I.", "--python_out", directory, name + ".proto"], check=True)
        source = open(os.path.join(directory, name + "_pb2.py")).read()
    # The descriptor in generated code is the one that serializers send.
    embedded = eval(source.split("AddSerializedFile(")[1].split(")\n")[0])
    pool = descriptor_pool.DescriptorPool()
    for file in files:
        pool.Add(file)
    classes = message_factory.GetMessageClassesForFiles([name + ".proto"], pool)
    message = json_format.ParseDict(sample, classes[type_name](), descriptor_pool=pool)
    recorded[name] = {
        "descriptor": base64.b64encode(embedded).decode(),
        "payload": message.SerializeToString(deterministic=True).hex(),
        "json": json_format.MessageToDict(message, always_print_fields_with_no_presence=True, descriptor_pool=pool),
    }
with open("recorded.json", "w") as out:
    out.write("{\n" + ",\n".join(f"{json.dumps(k)}: {json.dumps(v)}" for k, v in recorded.items()) + "\n}\n")
