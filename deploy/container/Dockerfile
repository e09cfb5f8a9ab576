# Kavka's image. Build it from the repository root: docker build -t kavka -f deploy/container/Dockerfile .
FROM node:26-bookworm-slim AS package
WORKDIR /source
COPY . .
# The build context has no Git history. Pass --build-arg KAVKA_COMMIT=$(git rev-parse --short=8 HEAD).
ARG KAVKA_COMMIT
RUN mkdir /package && npm pack --pack-destination /package

FROM node:26-bookworm-slim AS installed
COPY --from=package /package/kavka-*.tgz /tmp/kavka.tgz
# Provide Kafka's tools at their usual path, such as /opt/kafka/bin/kafka-topics.sh.
RUN npm install --global --prefix /opt/kafka /tmp/kavka.tgz

FROM node:26-bookworm-slim
COPY --from=installed /opt/kafka /opt/kafka
ENV PATH=/opt/kafka/bin:$PATH LANG=C.UTF-8 KAVKA_IMAGE=1
# User 1000 matches Kafka's images, so existing volumes stay writable.
# Group 0 also has write access, because OpenShift assigns arbitrary user IDs.
RUN mkdir -p /var/lib/kafka/data /bitnami/kafka/data && chown -R 1000:0 /var/lib/kafka /bitnami && chmod -R g=u /var/lib/kafka /bitnami
USER 1000
VOLUME /var/lib/kafka/data
EXPOSE 9092
# Swarm kills a container that is unhealthy after the start period, so that period covers recovery and catching up.
HEALTHCHECK --interval=10s --timeout=10s --start-period=10m CMD ["kavka", "healthcheck"]
CMD ["kavka", "server"]
