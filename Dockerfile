# Every program of dmonitor as a small image of its own:
# docker build --target prober --build-arg VERSION=$(packaging/version --program) .
#
# One stage builds all programs, static; each final stage takes its own. Nothing runs as root, and nothing needs
# to be writable but /var/lib/dmonitor in the images that carry the bus, and /etc/dmonitor for "run --init".
# It needs neither BuildKit nor anything else beyond a plain "docker build".

# Any image with Go will do, such as one that also has Go's build cache: docker build --build-arg GO_IMAGE=...
ARG GO_IMAGE=golang:1.27-bookworm
FROM $GO_IMAGE AS build
WORKDIR /src
# Without the workspace, as "go install" on somebody's machine would build it.
ENV CGO_ENABLED=0 GOWORK=off
# The dependencies first: this layer stays valid until go.mod or go.sum changes.
COPY go.mod go.sum ./
RUN go mod download
# Empty: the base version of the source.
ARG VERSION=
COPY . .
# An image from scratch has no user and no certificate authorities: they come from /rootfs. The build cache is dropped, since no
# later step uses it.
RUN set -e; \
    go build -trimpath -gcflags=all=-dwarf=false -ldflags "-s -w -X github.com/dmonitor/dmonitor/internal/proc.version=$VERSION" \
      -o /out/bin/ ./cmd/... ./services/... ./plugins/... ./demo/...; \
    go clean -cache; \
    mkdir -p /rootfs/etc/ssl/certs; \
    cp /etc/ssl/certs/ca-certificates.crt /rootfs/etc/ssl/certs/; \
    echo 'dmonitor:x:12929:12929:dmonitor:/var/lib/dmonitor:/usr/sbin/nologin' > /rootfs/etc/passwd; \
    echo 'dmonitor:x:12929:' > /rootfs/etc/group

# Where plugins run there are a shell and the usual tools, since many a plugin is a shell script.
FROM debian:bookworm-slim AS plugin-base
RUN apt-get update && apt-get install -y --no-install-recommends curl openssh-client && rm -rf /var/lib/apt/lists/*
COPY --from=build /etc/ssl/certs/ca-certificates.crt /etc/ssl/certs/ca-certificates.crt
RUN set -e; \
    echo 'dmonitor:x:12929:12929:dmonitor:/var/lib/dmonitor:/usr/sbin/nologin' >> /etc/passwd; \
    echo 'dmonitor:x:12929:' >> /etc/group; \
    install -d -o 12929 -g 12929 -m 0750 /var/lib/dmonitor; \
    # A new volume takes over the owner, so "run --init" can write there.
    install -d -o 12929 -g 12929 /etc/dmonitor; \
    # Where the demo's volumes with the cluster key and a credentials file are: they take over whose these are.
    install -d -o 12929 -g 12929 -m 0700 /keys /creds
COPY --from=build /out/bin/dmonitor-plugins /usr/bin/
RUN install -d /usr/lib/dmonitor/plugins && dmonitor-plugins link /usr/lib/dmonitor/plugins
USER 12929:12929
VOLUME /var/lib/dmonitor
# 2929 is the cluster, between monitoring hosts; 4222 is for NATS clients.
EXPOSE 2929 4222
# The process answers: bash opens a connection to the address of the web page, and closes it again. An address such as :8080,
# 0.0.0.0:8080 or [::]:8080 means loopback. If the page is off, a running container is healthy.
HEALTHCHECK --interval=10s --timeout=3s --start-period=20s CMD ["bash", "-c", "a=${DMONITOR_HTTP_LISTEN:-:8080}; [[ $a == off ]] && exit; h=${a%:*}; [[ $h == *[1-9a-z]* ]] || h=127.0.0.1; : < /dev/tcp/${h//[][]}/${a##*:}"]

# A monitoring host in one process.
FROM plugin-base AS dmonitor
COPY --from=build /out/bin/dmonitor /usr/bin/dmonitor
ENTRYPOINT ["dmonitor"]
CMD ["run"]

# A node that runs plugins and carries a member of the bus.
FROM plugin-base AS prober
COPY --from=build /out/bin/dmonitor-prober /usr/bin/
ENV DMONITOR_PLUGINS=/usr/lib/dmonitor/plugins
ENTRYPOINT ["dmonitor-prober"]

FROM scratch AS base
COPY --from=build /rootfs /
ENV PATH=/usr/bin
USER 12929:12929

FROM base AS scheduler
COPY --from=build /out/bin/dmonitor-scheduler /usr/bin/
ENTRYPOINT ["dmonitor-scheduler"]

FROM base AS arbiter
COPY --from=build /out/bin/dmonitor-arbiter /usr/bin/
ENTRYPOINT ["dmonitor-arbiter"]

FROM base AS mailer
COPY --from=build /out/bin/dmonitor-mailer /usr/bin/
ENTRYPOINT ["dmonitor-mailer"]

FROM base AS dashboard
COPY --from=build /out/bin/dmonitor-dashboard /usr/bin/
ENTRYPOINT ["dmonitor-dashboard"]

# The demo: a host that goes down now and then, and an inbox with a page.
FROM base AS demo-host
COPY --from=build /out/bin/demo-host /usr/bin/
ENTRYPOINT ["demo-host"]

FROM base AS demo-inbox
COPY --from=build /out/bin/demo-inbox /usr/bin/
ENTRYPOINT ["demo-inbox"]
