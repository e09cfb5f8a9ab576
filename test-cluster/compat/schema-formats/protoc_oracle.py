"""Reads a JSON list of pairs of .proto texts. Prints protoc's descriptor of each first text, a random record for each of
its messages, and whether the record of the first message survives a round trip through the second text."""
import base64, json, os, random, sys, tempfile
from google.protobuf import descriptor_pb2, descriptor_pool, json_format, message, message_factory
from google.protobuf.descriptor import FieldDescriptor as Field
from grpc_tools import protoc

VALUES = {
    Field.CPPTYPE_INT32: [0, 300, -2**31], Field.CPPTYPE_INT64: [0, 2**53 + 1, -2**63],
    Field.CPPTYPE_UINT32: [0, 2**32 - 1], Field.CPPTYPE_UINT64: [1, 2**64 - 1], Field.CPPTYPE_BOOL: [False, True],
    Field.CPPTYPE_FLOAT: [0.1, float("inf")], Field.CPPTYPE_DOUBLE: [0.1, -1e300], Field.CPPTYPE_ENUM: [0, 1, -1],
    Field.CPPTYPE_STRING: ["", "ž😀"],
}


def compiled(text, directory):
    source, out = os.path.join(directory, "m.proto"), os.path.join(directory, "set")
    with open(source, "w") as file:
        file.write(text)
    assert protoc.main(["protoc", "-I", directory, "-o", out, source]) == 0, text
    with open(out, "rb") as file:
        proto = descriptor_pb2.FileDescriptorSet.FromString(file.read()).file[0]
    return proto, descriptor_pool.DescriptorPool().AddSerializedFile(proto.SerializeToString())


def scalar(field):
    return random.choice([b"", b"\0\xff"] if field.type == Field.TYPE_BYTES else VALUES[field.cpp_type])


def fill(record):
    record.SetInParent()
    for field in random.sample(list(record.DESCRIPTOR.fields), len(record.DESCRIPTOR.fields)):
        if not field.is_required and random.random() < 0.3:
            continue
        held, entry = getattr(record, field.name), field.message_type
        if entry and entry.GetOptions().map_entry:
            key, value = scalar(entry.fields[0]), entry.fields[1]
            if value.message_type:
                fill(held[key])
            else:
                held[key] = scalar(value)
        elif field.is_repeated:
            for _ in range(2):
                fill(held.add()) if entry else held.append(scalar(field))
        elif entry:
            fill(held)
        else:
            setattr(record, field.name, scalar(field))
    return record


def records(types, outer):
    for index, type in enumerate(types):
        if not type.GetOptions().map_entry:
            yield outer + [index], fill(message_factory.GetMessageClass(type)())
            yield from records(type.nested_types, outer + [index])


def survives(record, reader):
    try:
        read = message_factory.GetMessageClass(reader).FromString(record.SerializeToString())
        return read.IsInitialized() and type(record).FromString(read.SerializeToString()) == record
    except message.DecodeError:
        return False


random.seed(1)
results = []
with tempfile.TemporaryDirectory() as directory:
    for texts in json.load(sys.stdin):
        (proto, first), (_, second) = (compiled(text, directory) for text in texts)
        samples = list(records([first.message_types_by_name[each.name] for each in proto.message_type], []))
        results.append({
            "descriptor": base64.b64encode(proto.SerializeToString()).decode(),
            "survives": survives(samples[0][1], second.message_types_by_name["M"]),
            "records": [{
                "messageIndexes": indexes, "name": record.DESCRIPTOR.full_name, "hex": record.SerializeToString().hex(),
                "json": json_format.MessageToDict(record, always_print_fields_with_no_presence=True),
            } for indexes, record in samples],
        })
json.dump(results, sys.stdout)
