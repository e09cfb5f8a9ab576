import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.util.List;
import java.util.Properties;
import java.util.stream.Collectors;
import kafka.server.KafkaConfig;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.metadata.ListenerInfo;
import org.apache.kafka.raft.QuorumConfig;
import scala.jdk.javaapi.CollectionConverters;

/** Reads one configuration per line, with tabs between the settings. Prints what a broker would register. */
public class ListenerOracle {
    public static void main(String[] arguments) {
        new BufferedReader(new InputStreamReader(System.in)).lines().forEach(line -> {
            var properties = new Properties();
            for (var setting : line.split("\t")) properties.put(setting.split("=", 2)[0], setting.split("=", 2)[1]);
            try {
                System.out.println("= " + outcomeOf(KafkaConfig.fromProps(properties, false)));
            } catch (Exception error) {
                System.out.println("= rejected");
            }
        });
    }

    static String outcomeOf(KafkaConfig config) throws Exception {
        QuorumConfig.parseVoterConnections(config.quorumConfig().voters());
        List<Endpoint> endpoints = CollectionConverters.asJava(config.effectiveAdvertisedBrokerListeners());
        var resolved = ListenerInfo.create(endpoints).withWildcardHostnamesResolved().listeners();
        return endpoints.stream()
            .map(endpoint -> resolved.get(endpoint.listener()))
            .map(endpoint -> endpoint.listener() + " " + endpoint.host() + " " + endpoint.port())
            .collect(Collectors.joining(", "));
    }
}
