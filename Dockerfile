# Builds the image from source. `./dev package image` does the same without a container engine.
ARG BUILD_IMAGE=docker.io/library/maven:3.10-eclipse-temurin-25
ARG BASE_IMAGE=docker.io/library/debian:12-slim

FROM ${BASE_IMAGE} AS base

FROM ${BUILD_IMAGE} AS build
RUN apt-get update && apt-get install -y --no-install-recommends git python3
WORKDIR /src
COPY . .
RUN --mount=type=cache,target=/root/.m2 node/packaging/bundle /image/sampo
COPY --from=base /var/lib/dpkg/status /base-packages
RUN node/packaging/container/layout /image /base-packages && chown -hR 1000:0 /image/qdrant

FROM base
RUN id 1000 >/dev/null 2>&1 || useradd --uid 1000 --home-dir /qdrant sampo
COPY --from=build /image/ /
LABEL org.opencontainers.image.title=Sampo org.opencontainers.image.licenses=Apache-2.0
ENV PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin:/sampo/runtime/bin \
    JAVA_HOME=/sampo/runtime LANG=C.UTF-8 RUN_MODE=production TZ=Etc/UTC
# A host admits the clients of private networks. Any file or variable overrides this one.
ENV SAMPO_DEFAULT__SERVICE__HOST=::
WORKDIR /qdrant
EXPOSE 6333 6334
# Root by default, because Qdrant's Helm chart runs chown in this image. 1000 is unprivileged.
ARG USER_ID=0
USER ${USER_ID}:${USER_ID}
CMD ["./entrypoint.sh"]
