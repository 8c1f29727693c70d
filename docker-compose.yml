# dmonitor in containers: three nodes, a remote prober, a host that goes down now and then, a shop that stays up, and an inbox.
#
#   docker compose up --build       prints a link that logs in on http://localhost:8080, which shows the checks on each node;
#                                   http://localhost:8025 has the mails, the first after about a minute;
#                                   customers get http://localhost:8081/status/shop/
#   docker compose run --rm login   a new link that logs in
#   docker compose run --rm subscriber
#                                   prints each outage as JSON, as your own program would get it; Ctrl-C ends it
#   docker compose kill tokyo       one node dies: people are still notified, and still once
#   docker compose down -v          stop, and delete the data
#
# demo/etc says what to check and whom to notify; you can edit it meanwhile.

x-common: &common
  restart: unless-stopped
  stop_grace_period: 20s
  # No service needs more rights than to open sockets.
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  read_only: true
  logging:
    driver: json-file
    options: {max-size: 5m, max-file: "2"}

# Services with the cluster key start when it exists.
x-after-keys: &after-keys
  keys: {condition: service_completed_successfully}

# A node: it runs plugins, and is a member of the bus.
x-prober: &prober
  <<: *common
  build: {context: ., target: prober}
  tmpfs: [/tmp]
  depends_on: *after-keys

x-prober-env: &prober-env
  DMONITOR_NODES: tokyo:2929,fra:2929,nyc:2929
  # The other containers are clients of the bus. Without the key or credentials, nobody gets an answer there, nor at 2929.
  DMONITOR_CLIENT_LISTEN: 0.0.0.0:4222
  DMONITOR_KEY_FILE: /keys/cluster.key
  DMONITOR_LOG_FORMAT: console

x-client-env: &client-env
  DMONITOR_BUS_URL: nats://tokyo:4222,nats://fra:4222,nats://nyc:4222
  DMONITOR_KEY_FILE: /keys/cluster.key
  DMONITOR_LOG_FORMAT: console

x-mail-env: &mail-env
  DMONITOR_SMTP_URL: smtp://inbox:1025
  DMONITOR_MAIL_FROM: dmonitor@example.com
  DMONITOR_HTTP_URL: http://localhost:${PAGE_PORT:-8080}
  DMONITOR_FLAPPING: "0" # in a demo, every outage should cause a mail

services:
  # Runs once: creates the cluster key, and credentials for sydney and the subscriber, which don't get the key.
  keys:
    <<: *common
    build: {context: ., target: dmonitor}
    restart: "no"
    entrypoint: ["bash", "-ec"]
    command:
      - |
        [ -e /keys/cluster.key ] || dmonitor keygen -o /keys/cluster.key
        [ -e /creds/sydney ] || dmonitor creds prober sydney -o /creds/sydney
        [ -e /creds/subscriber ] || dmonitor creds reader subscriber -o /creds/subscriber
    environment: {DMONITOR_KEY_FILE: /keys/cluster.key}
    volumes: ["keys:/keys", "creds:/creds"]

  tokyo:
    <<: *prober
    environment: {<<: *prober-env, DMONITOR_NODE: tokyo}
    volumes: ["tokyo:/var/lib/dmonitor", "keys:/keys:ro"]
    networks: [default, afar]

  fra:
    <<: *prober
    environment: {<<: *prober-env, DMONITOR_NODE: fra}
    volumes: ["fra:/var/lib/dmonitor", "keys:/keys:ro"]
    networks: [default, afar]

  # This node has all parts in one process, as the package installs it. Only such a node receives the beats of jobs.
  nyc:
    <<: *prober
    build: {context: ., target: dmonitor}
    environment:
      <<: [*prober-env, *mail-env]
      DMONITOR_NODE: nyc
      DMONITOR_PUBLIC_LISTEN: 0.0.0.0:8081
    volumes: ["nyc:/var/lib/dmonitor", "keys:/keys:ro"]
    ports: ["127.0.0.1:${STATUS_PORT:-8081}:8081"]

  # A remote prober: no member of the bus, on a network of its own. It reaches two of the members, and the hosts that it
  # checks. Nobody has to reach it. Its votes count like those of any node.
  sydney:
    <<: *prober
    environment:
      DMONITOR_BUS_URL: nats://tokyo:4222,nats://fra:4222
      DMONITOR_BUS_CREDS: /creds/sydney
      DMONITOR_LOG_FORMAT: console
    volumes: ["creds:/creds:ro"]
    networks: [afar]

  # Reads demo/etc and schedules the checks. Every node runs each check every five seconds, so that the demo is quick.
  scheduler:
    <<: *common
    build: {context: ., target: scheduler}
    environment:
      <<: *client-env
      DMONITOR_NODE: scheduler
      DMONITOR_INTERVAL: 5s
      DMONITOR_TIMEOUT: 2s
      DMONITOR_AGREE: ${AGREE:-}
    volumes: ["./demo/etc:/etc/dmonitor:ro", "keys:/keys:ro"]
    # The checks start with the scheduler, so their hosts must be up by then.
    depends_on: [tokyo, fra, nyc, demo-host, shop, inbox]

  # Declares outages: two nodes have to report DOWN at the same moment.
  arbiter:
    <<: *common
    build: {context: ., target: arbiter}
    environment: {<<: *client-env, DMONITOR_NODE: arbiter}
    volumes: ["keys:/keys:ro"]
    depends_on: [tokyo, fra, nyc]

  # Notifies people.
  mailer:
    <<: *common
    build: {context: ., target: mailer}
    environment:
      <<: [*client-env, *mail-env]
      DMONITOR_NODE: mailer
    volumes: ["keys:/keys:ro"]
    depends_on: [tokyo, fra, nyc, inbox]

  # Serves the page: http://localhost:8080. In a container the page has to listen on more than the loopback; the port is published to
  # this machine only.
  dashboard:
    <<: *common
    build: {context: ., target: dashboard}
    environment:
      <<: *client-env
      DMONITOR_NODE: dashboard
      DMONITOR_HTTP_LISTEN: 0.0.0.0:8080
      DMONITOR_INSECURE: "true"
      DMONITOR_HTTP_PUBLIC: demo-host
    volumes: ["keys:/keys:ro"]
    depends_on: [tokyo, fra, nyc]
    ports: ["127.0.0.1:${PAGE_PORT:-8080}:8080"]

  # Runs once: prints a link that logs in to the page.
  login:
    <<: *common
    build: {context: ., target: dmonitor}
    restart: "no"
    command: [login, demo, --url, "http://localhost:${PAGE_PORT:-8080}", --expires, 24h]
    environment: {DMONITOR_KEY_FILE: /keys/cluster.key}
    volumes: ["./demo/etc:/etc/dmonitor:ro", "keys:/keys:ro"]
    depends_on: *after-keys

  # Runs only when you ask for it: follows the outages with a reader's credentials. If its node dies, it goes on with another one.
  subscriber:
    <<: *common
    build: {context: ., target: dmonitor}
    profiles: [subscriber]
    restart: "no"
    command: [outages, --follow, --json, --after, "0"]
    environment:
      DMONITOR_BUS_URL: nats://tokyo:4222,nats://fra:4222,nats://nyc:4222
      DMONITOR_BUS_CREDS: /creds/subscriber
      DMONITOR_LOG_FORMAT: console
    volumes: ["creds:/creds:ro"]
    healthcheck: {disable: true}

  # A web server on port 8080 that is up and down in turns.
  demo-host:
    <<: *common
    build: {context: ., target: demo-host}
    tty: true # so its log is readable
    environment:
      DEMO_HTTP_LISTEN: :8080
      DEMO_SSH_LISTEN: none
      DEMO_UP: 40s
      DEMO_DOWN: 30s
    networks: [default, afar]

  # Answers for all hosts of the shop, and stays up.
  shop:
    <<: *common
    build: {context: ., target: demo-host}
    tty: true
    environment: {DEMO_NAME: the shop, DEMO_HTTP_LISTEN: ":8080", DEMO_SSH_LISTEN: ":2222", DEMO_UP: 0s, DEMO_DOWN: 0s}
    networks: [default, afar]

  # The shop's backup: a job that reports to a heartbeat check. Stop it, and a mail comes five minutes later.
  job:
    <<: *common
    build: {context: ., target: dmonitor}
    entrypoint: ["bash", "-c"]
    command:
      - |
        trap 'exit 0' TERM
        while true; do
          { sleep 5; dmonitor beat --retry-for 1s http://nyc:8081/ping/00000000-0000-4000-8000-00000000de30; } &
          wait
        done
    healthcheck: {disable: true}
    depends_on: [nyc]

  # Accepts every mail and shows it, to this machine only.
  inbox:
    <<: *common
    build: {context: ., target: demo-inbox}
    tty: true
    environment:
      DEMO_SMTP_LISTEN: :1025
      DEMO_HTTP_LISTEN: :8025
    networks: [default, afar]
    ports: ["127.0.0.1:${INBOX_PORT:-8025}:8025"]

networks:
  afar:

volumes:
  keys:
  creds:
  tokyo:
  fra:
  nyc:
