# Targets for work on the project. "make" alone lists them.

GO      ?= go
VERSION ?= $(shell packaging/version --program)
# The names of targets can have no blanks, while the path of the clone may.
TOOLS   := .cache/bin

GOLANGCI_LINT := $(TOOLS)/golangci-lint-v2.16.0
GOVULNCHECK   := $(TOOLS)/govulncheck-v1.11.0
# The newest nfpm whose own dependencies are available from the module proxy.
NFPM          := $(TOOLS)/nfpm-v2.45.2
MD2MAN        := $(TOOLS)/go-md2man-v2.0.7
HELM          := $(TOOLS)/helm-v4.3.3

# The product is one module. What only the tests need is in another one, so that users who install dmonitor don't get it.
MODULES  := . ./tests
PACKAGES := ./... ./tests/...
MAINS    := $(dir $(wildcard ./cmd/*/main.go ./services/*/cmd/*/main.go ./plugins/cmd/*/main.go ./demo/cmd/*/main.go))

# RACE=1 uses the race detector, which takes several times as much processor time, and needs a C compiler.
RACE ?=

# All targets compile as the released programs are compiled: without C, without the names of this machine's folders, and without
# data for debuggers. So Go's cache has each package once for all of them, and for every clone. Only the race detector needs another
# form, and C.
export CGO_ENABLED := 0
RELEASED := -trimpath -gcflags=all=-dwarf=false
export GOFLAGS := $(filter-out $(RELEASED),$(shell $(GO) env GOFLAGS)) $(RELEASED)
# Most tests wait for something, so many of them run at the same time. With the race detector they need the processor themselves. At its
# end, each program with it waits for other threads: a second, if nothing else is set.
AT_ONCE := $(shell cores=$$(getconf _NPROCESSORS_ONLN); echo $$((cores < 4 ? 4 : cores)))
TEST := $(if $(RACE),CGO_ENABLED=1 GORACE="atexit_sleep_ms=50 $$GORACE" $(GO) test -race,$(GO) test -p $(AT_ONCE) -parallel 16)
# "make lint" and "make alone" run the whole of "go vet".
TEST += -vet=off

# Each kind of heavy test has its own tag, so that "make test" skips it. Targets that only read the code set all tags.
TAGS := acme,alertmanager,bench,browser,cluster,compose,day,deb,elections,far,helm,install,large,metrics,mta,netns,plugins,release,setup,storm,system,upgrade,years

# TESTFLAGS="-run TestName -v" runs one test.
TESTFLAGS ?=
# Property tests have a fixed seed, so that the same code gets the same verdict. SEED=7 gives them another one. Go's cache of passed
# tests doesn't know the seed, so it isn't used then.
SEED ?= 0
export RAPID_SEED := $(if $(filter 0,$(SEED)),1,$(SEED))
TEST += $(if $(filter 0,$(SEED)),,-count=1)
# A test waits 20 s for what must come (internal/testrun). That is too little for the heavy targets and the race detector.
ifneq ($(RACE)$(filter-out test build lint fmt,$(MAKECMDGOALS)),)
export TEST_PATIENCE ?= 4m
endif
# How long each fuzz target runs: a time, or a number of inputs such as 20000x.
FUZZTIME ?= 10s
COMPOSE  ?= $(shell docker compose version >/dev/null 2>&1 && echo docker compose || echo docker-compose)

### Try it

.PHONY: help
help: ## list the targets
	@awk -F ':.*## ' '/^### / { print gap substr($$0, 5); gap = "\n" } /^[a-z-]+:.*## / { printf "  make %-17s %s\n", $$1, $$2 }' $(MAKEFILE_LIST)

.PHONY: demo
demo: ## three nodes, a host that goes down and an inbox, on this machine; needs Go alone
	@$(GO) build -o bin/dmonitor ./cmd/dmonitor && exec bin/dmonitor demo

.PHONY: up
up: ## the same as containers, with an inbox on http://localhost:8025
	$(COMPOSE) up --build

.PHONY: down
down: ## stop the containers and delete their data
	$(COMPOSE) down -v --remove-orphans

### Every day

.PHONY: build
build: ## all programs into bin/, static
	$(GO) build -buildvcs=false -ldflags "-s -w -X github.com/dmonitor/dmonitor/internal/proc.version=$(VERSION)" -o bin/ $(MAINS)

# After this time, Go ends the tests of a package, and names those that hang. The gate waits twice as long, so that it gets these names.
HANGS := 12m

# The heaps of most tests are tiny, so Go's collector would run all the time. And a member of the bus waits for the disk when it starts. So the
# temporary files go where .ci/in-memory would put them, unless TMPDIR is set. Go's cache of passed tests needs the same folder each time.
MEMORY = $(shell .ci/in-memory sh -c 'echo $${TMPDIR%/*}')

.PHONY: test
test: export GOGC ?= 400
test: export TMPDIR ?= $(or $(MEMORY),/tmp)
test: ## all tests but those below; needs Linux, Go, make and git. "go test -short ./..." runs the quick ones
ifeq ($(filter ./tests/...,$(PACKAGES)),)
	$(TEST_PARTS)
else ifdef RACE
	$(TEST_PARTS); code=$$?; $(TEST_WHOLE) && exit $$code
else
	@$(GO) list -e -export ./cmd/dmonitor >/dev/null # It compiles what both commands need. Otherwise each would do that.
	$(TEST_WHOLE) & whole=$$!; $(TEST_PARTS); code=$$?; wait $$whole && exit $$code
endif

TEST_PARTS = $(TEST) -timeout $(HANGS) $(TESTFLAGS) $(if $(filter ./...,$(PACKAGES)),$(SLOW)) $(patsubst ./tests/...,$(SIMULATORS),$(PACKAGES))
TEST_WHOLE = $(TEST) $(if $(RACE),,-p 2) -count=1 -timeout $(HANGS) $(TESTFLAGS) $(WHOLE)

# Go begins with the packages that are named first. If a slow one came last, it would run alone at the end. internal/bus and plugins are slow,
# too, but beside these they would miss their time-outs.
SLOW        = $(SLOW_SHELLS) ./services/mailer/outbox $(if $(filter ./tests/...,$(PACKAGES)),$(SIMULATORS))
SLOW_SHELLS = ./cmd/dmonitor ./services/mailer
# Go's cache of passed tests sees changes in a test's own module only. These tests read the whole tree, so they always run.
# The simulators only import the product. The benchmarks have no tests.
WHOLE = $(filter-out $(GATE),$(shell $(GO) list ./tests/... | grep -v -e /tests/bench/ -e /tests/sim))
GATE  = %/tests/gate %/tests/gate/raced %/tests/supply
# The gate leaves these to "make sim", which runs the same tests with more stories.
SIMULATORS := ./tests/sim/...

.PHONY: lint
lint: $(GOLANGCI_LINT) ## the linters of .golangci.yml, formatting included
	$(GOLANGCI_LINT) run $(PACKAGES)

.PHONY: fmt
fmt: $(GOLANGCI_LINT) ## correct the formatting
	$(GOLANGCI_LINT) fmt $(MODULES)

.PHONY: clean
clean: ## delete all build results
	rm -rf bin dist .cache

### More tests of the packages

.PHONY: test-gate
test-gate: ## the tests of the gate's own scripts and tools
	$(TEST) -count=1 $(TESTFLAGS) ./tests/gate/... ./tests/supply

# $(call only,TAG) gives "go test" the arguments for the tests with a build tag, without the other tests of their packages.
tagged = $(shell grep -rl --include='*_test.go' '^//go:build $(1)' cmd demo internal pkg services plugins tests)
only   = -tags $(1) $(addprefix ./,$(sort $(dir $(tagged)))) \
	  -run "^($$(awk -F '[ (]' '/^func (Test|Fuzz)/ { print $$2 }' $(tagged) | paste -sd '|' -))\$$"

.PHONY: test-system
test-system: ## the tests that need Python, gpg, curl, systemd, Nagios' plugins or root
	@.ci/need /usr/lib/nagios/plugins/check_tcp=monitoring-plugins-basic python3=python3 gpg=gnupg gpg-agent=gnupg gpgv=gpgv \
	  curl=curl systemd-analyze=systemd /sbin/setcap=libcap2-bin
	$(TEST) -count=1 -timeout $(HANGS) $(call only,system) $(TESTFLAGS)

# The race detector finds nothing without goroutines. So this leaves out the pure packages, and the simulators apart from TestContract.
RACED = $(shell $(GO) list $(PACKAGES) | CGO_ENABLED=0 $(GO) run $(RELEASED) ./tests/gate/raced)
# With more tests at once, the race detector makes them miss their time-outs.
RACE_TEST = CGO_ENABLED=1 GORACE="atexit_sleep_ms=50 $$GORACE" $(GO) test -race -vet=off -count=1 -p 3 -parallel 4 -timeout 25m $(TESTFLAGS)

.PHONY: test-race
test-race: ## the tests of "make test" that have goroutines, with the race detector; needs a C compiler
	$(RACE_TEST) $(SLOW_SHELLS) $(or $(RACED),$(error can't list the packages for the race detector)); code=$$?; \
	$(RACE_TEST) -run '^TestContract$$' ./tests/sim && exit $$code

# This compiles what test-race and test need, and links nothing.
.PHONY: compile-tests
compile-tests:
	CGO_ENABLED=1 $(GO) list -race -test -export $(RACED) ./tests/sim >/dev/null
	$(GO) list -test -export $(PACKAGES) >/dev/null

.PHONY: test-elections
test-elections: ## the tests that wait for elections and time-outs, which "make test" leaves out
	$(TEST) -count=1 -timeout 24m $(call only,elections) $(TESTFLAGS)

# Both commands have the flags of this file, so they find what this machine has compiled. The pure packages get their SEED here.
.PHONY: test-bare
test-bare: ## the short run and "make test" as an ordinary user, on a Debian with only Go, make and git; needs root
	.ci/bare 127.0.0.1/32 env CGO_ENABLED=0 GOFLAGS="$(RELEASED)" go test -short -vet=off -count=1 -p $(AT_ONCE) ./...
	.ci/bare 127.0.0.1/8 make test SEED=$(SEED) TESTFLAGS="-count=1$(if $(filter 0,$(SEED)),, -shuffle=$(SEED))"

# The tests about large numbers, which "make test" runs with few: their files and names.
VOLUMES = $(shell grep -rl --include='*_test.go' testkit.Volume cmd internal pkg services plugins)

.PHONY: test-volume
test-volume: ## the tests with thousands of notifications or random stories in full
	DMONITOR_TEST_VOLUME=all $(GO) test -count=1 -v -timeout 9m $(addprefix ./,$(sort $(dir $(VOLUMES)))) \
	  -run "^($$(awk -F '[ (]' '/^func Test/ { name = $$2 } /testkit\.Volume\(/ { print name }' $(VOLUMES) | paste -sd '|'))\$$" $(TESTFLAGS)

# Each of these two would be the slowest test of "make test". The gate has them.
.PHONY: test-large
test-large: ## false outages in a million intervals, and a storm that 20 people hear of
	$(GO) test -count=1 -vet=off -timeout 9m $(TESTFLAGS) -tags large ./tests/chance -run '^TestChanceWakesNobody$$'
	DMONITOR_TEST_VOLUME=all $(GO) test -count=1 -vet=off -timeout 9m $(TESTFLAGS) ./services/mailer/outbox -run '^TestStormIsFewMessagesForEachOfManyPeople$$'

### Tests with real nodes and servers

.PHONY: test-cluster
test-cluster: ROUNDS = 6
test-cluster: ## real nodes on this machine, killed, frozen and restarted (20 minutes)
	$(GO) test -tags cluster -count=1 -v -parallel 6 -timeout 29m -skip '$(FLOOD)' $(TESTFLAGS) ./tests/cluster -rounds $(ROUNDS) -seed $(SEED)

# Beside other clusters, the flood leaves its own node too little CPU time.
FLOOD := ^TestSubscribersCostOperatorsNothing$$

.PHONY: test-flood
test-flood: ## strangers flood a status page's form, while jobs and alerts report; needs an idle machine (1 minute)
	$(GO) test -tags cluster -count=1 -v -timeout 9m -run '$(FLOOD)' $(TESTFLAGS) ./tests/cluster

.PHONY: test-mta
test-mta: ## mail through a real mail server (Exim), and MQTT through a real broker (Mosquitto); downloaded, not installed
	$(GO) test -tags mta -count=1 -v -timeout 9m $(TESTFLAGS) ./tests/mta ./tests/channels

.PHONY: test-acme
test-acme: ## https: auto on three nodes, with a real ACME authority (Pebble); downloaded, not installed
	$(GO) test -tags acme -count=1 -v -timeout 14m $(TESTFLAGS) ./tests/acme

.PHONY: test-alertmanager
test-alertmanager: ## alerts of a real Alertmanager in three formats, on three nodes; downloaded, not installed
	@.ci/need curl=curl unshare=util-linux
	$(GO) test -tags alertmanager -count=1 -v -timeout 14m $(TESTFLAGS) ./tests/alertmanager

.PHONY: test-browser
test-browser: ## the page in a real browser (Chromium), while nodes are killed; pictures in tests/browser/artefacts
	@.ci/need /usr/bin/python3=python3 /usr/lib/python3/dist-packages/icalendar=python3-icalendar hugo=hugo chromium=chromium /usr/share/fonts/truetype/dejavu/DejaVuSans.ttf=fonts-dejavu-core
	$(GO) test -tags browser -count=1 -v -timeout 14m $(TESTFLAGS) ./tests/browser

.PHONY: test-metrics
test-metrics: ## metrics, Prometheus rules and dashboard by Prometheus' own promtool (downloaded, not installed)
	$(GO) test -tags metrics -count=1 -v -timeout 9m $(TESTFLAGS) ./tests/metrics

.PHONY: test-plugins
test-plugins: ## the included plugins against real servers (downloaded, not installed); needs root
	@.ci/need unshare=util-linux setpriv=util-linux curl=curl /usr/lib/nagios/plugins/check_http=monitoring-plugins-basic
	$(GO) test -tags plugins -count=1 -v -timeout 14m $(TESTFLAGS) ./tests/plugins

.PHONY: test-netns
test-netns: ## three nodes on a network that loses, delays and cuts; needs root (6 minutes)
	@.ci/need ip=iproute2 nft=nftables nsenter=util-linux
	$(GO) test -tags netns -count=1 -v -parallel 12 -timeout 14m -skip '^TestLatency$$|^TestUplink' $(TESTFLAGS) ./tests/netns

# A link with a round trip of one second breaks if a node waits another second for the processor. So nothing may run beside this test.
.PHONY: test-latency
test-latency: ## three nodes whose answers take a second; needs root and an idle machine (2 minutes)
	@.ci/need ip=iproute2 nft=nftables nsenter=util-linux
	$(GO) test -tags netns -count=1 -v -timeout 9m -run '^TestLatency$$' $(TESTFLAGS) ./tests/netns

# Each scenario has a node of its own, and they all run at once.
.PHONY: test-uplink
test-uplink: ## a node behind a router loses its uplink, and must blame no host; takes PROGRAM or COMMIT; needs root (6 minutes)
	@.ci/need ip=iproute2 nft=nftables nsenter=util-linux curl=curl git=git
	@rm -rf .cache/uplink
	$(GO) test -tags netns -count=1 -v -parallel 32 -timeout 19m -run '^TestUplink' $(TESTFLAGS) ./tests/netns -program "$(abspath $(PROGRAM))" -commit "$(COMMIT)"

# PROGRAM=path/to/dmonitor or COMMIT=771d2f1b runs that instead of this tree's program.
FAR = ./tests/far -program "$(abspath $(PROGRAM))" -commit "$(COMMIT)"

.PHONY: test-far
test-far: ## three nodes on three continents, with loss and a month of history; needs root (10 minutes)
	@.ci/need ip=iproute2 nsenter=util-linux git=git
	@rm -rf .cache/far
	.ci/in-memory $(GO) test -tags far -count=1 -v -timeout 29m -skip '^TestSoak$$' $(TESTFLAGS) $(FAR)

SIZES   ?= 2000,20000
BACKLOG ?= 5000

.PHONY: test-storm
test-storm: ## all checks of three nodes fail at once, also while nodes die; SIZES=2000,20000; needs an idle machine
	@.ci/need git=git
	@rm -rf .cache/storm
	$(GO) test -tags storm -count=1 -v -timeout 0 -skip '^TestDark$$' $(TESTFLAGS) ./tests/storm -program "$(abspath $(PROGRAM))" -commit "$(COMMIT)" -sizes "$(SIZES)" -backlog "$(BACKLOG)"

.PHONY: test-dark
test-dark: CHECKS = 2000
test-dark: TIMEOUT = 10s
test-dark: ## hosts stop answering, and pages stall, on three nodes with 512 MB; CHECKS=2000 TIMEOUT=10s; needs root and an idle machine (9 minutes)
	@.ci/need ip=iproute2 nft=nftables nsenter=util-linux git=git
	@rm -rf .cache/storm/TestDark*
	$(GO) test -tags storm -count=1 -v -timeout 0 -run '^TestDark$$' $(TESTFLAGS) ./tests/storm -program "$(abspath $(PROGRAM))" -commit "$(COMMIT)" \
	  -dark-checks "$(CHECKS)" -dark-timeout "$(TIMEOUT)"

DURATION ?= 90m

.PHONY: soak
soak: ## the example team on three continents, with outages, alerts, edits and restarts; DURATION=90m SEED=7; needs root (DURATION and 8 minutes)
	@.ci/need ip=iproute2 nsenter=util-linux git=git
	.ci/in-memory $(GO) test -tags far -count=1 -v -timeout 0 -run '^TestSoak$$' $(TESTFLAGS) $(FAR) -duration "$(DURATION)" -seed "$(SEED)"

.PHONY: test-upgrade
test-upgrade: ## old and new nodes together, upgraded one at a time; needs git (3 minutes)
	@.ci/need git=git
	$(GO) test -tags upgrade -count=1 -v -parallel 5 -timeout 23m $(TESTFLAGS) ./tests/upgrade

.PHONY: test-day
test-day: ## the example team lives through a healthy day in fake time, and through the same day with an outage (1 minute)
	$(GO) test -tags day -count=1 -timeout 14m $(TESTFLAGS) ./tests/day

.PHONY: test-years
test-years: ## three nodes whose clocks jump through three years, with a wrong boot (5 minutes)
	$(GO) test -tags years -count=1 -v -timeout 14m $(TESTFLAGS) ./tests/years

### Packages and releases

# What to build packages for.
ARCHS ?= amd64 arm64

.PHONY: deb
deb: $(NFPM) $(MD2MAN) ## dist/dmonitor_VERSION_ARCH.deb for each of ARCHS (amd64 arm64); the same commit gives the same bytes
	@.ci/need hugo=hugo
	@mkdir -p .cache && NFPM="$(CURDIR)/$(NFPM)" MD2MAN="$(CURDIR)/$(MD2MAN)" packaging/build deb $(ARCHS)

.PHONY: tarball
tarball: $(MD2MAN) ## the same as tarballs for any Linux
	@.ci/need hugo=hugo
	@mkdir -p .cache && MD2MAN="$(CURDIR)/$(MD2MAN)" packaging/build tarball $(ARCHS)

FOR_RELEASE := hugo=hugo apt-ftparchive=apt-utils gpg=gnupg gpg-agent=gnupg gpgv=gpgv jq=jq skopeo=skopeo /usr/share/ca-certificates/mozilla=ca-certificates

.PHONY: release
release: $(NFPM) $(MD2MAN) ## dist/release, signed, for any web server; needs RELEASE_URL, IMAGE and SIGNING_KEY
	@.ci/need $(FOR_RELEASE)
	@NFPM="$(CURDIR)/$(NFPM)" MD2MAN="$(CURDIR)/$(MD2MAN)" packaging/release

.PHONY: docs
docs: ## the manual as a site with a search; open dist/manual/index.html
	@.ci/need hugo=hugo
	rm -rf dist/manual
	packaging/manual/render dist/manual

.PHONY: man
man: $(MD2MAN) ## the manual pages, in dist/man
	@MD2MAN="$(CURDIR)/$(MD2MAN)" packaging/build man

.PHONY: pictures
pictures: ## the pictures in docs/pictures, taken anew by a real browser
	@.ci/need chromium=chromium /usr/share/fonts/truetype/dejavu/DejaVuSans.ttf=fonts-dejavu-core
	$(GO) test -tags browser -count=1 -v -timeout 14m -run 'Pictures$$' ./tests/browser -pictures "$(CURDIR)/docs/pictures"

### Tests of the installation

.PHONY: test-install
test-install: ## "go install" of the latest commit from a git URL, and the demo with the installed program
	@.ci/need git=git
	$(GO) test -tags install -count=1 -v -timeout 9m $(TESTFLAGS) ./tests/install

.PHONY: test-compose
test-compose: ## the containers: an outage, its mail, and the same with one node killed
	$(GO) test -tags compose -count=1 -v -timeout 28m $(TESTFLAGS) ./tests/compose

.PHONY: test-container
test-container: ## from "docker run" to an outage's push, with Chromium and a real ntfy (downloaded, not installed); needs Docker and "make images"
	@.ci/need git=git chromium=chromium /usr/share/fonts/truetype/dejavu/DejaVuSans.ttf=fonts-dejavu-core
	@SUITE=trixie .ci/unpack .cache/ntfy ntfy
	$(GO) test -tags browser,compose -count=1 -v -timeout 14m -run '^TestContainer' $(TESTFLAGS) ./tests/browser

FOR_DEB := hugo=hugo debootstrap=debootstrap lintian=lintian systemd-nspawn=systemd-container file=file

.PHONY: test-deb
test-deb: $(NFPM) $(MD2MAN) ## the package on a real Debian, and under its systemd; needs root (5 minutes)
	@.ci/need $(FOR_DEB)
	NFPM="$(CURDIR)/$(NFPM)" MD2MAN="$(CURDIR)/$(MD2MAN)" $(GO) test -tags deb -count=1 -v -timeout 28m $(TESTFLAGS) ./tests/deb

.PHONY: test-setup
test-setup: $(NFPM) $(MD2MAN) ## "dmonitor setup" on containers with real systemd and sshd; needs Docker and "make images"
	@.ci/need git=git ssh=openssh-client hugo=hugo curl=curl unshare=util-linux
	NFPM="$(CURDIR)/$(NFPM)" MD2MAN="$(CURDIR)/$(MD2MAN)" $(GO) test -tags setup -count=1 -v -parallel 3 -timeout 43m $(TESTFLAGS) ./tests/setup

.PHONY: test-release
test-release: $(NFPM) $(MD2MAN) $(HELM) ## a release on loopback, used by apt, Docker, qemu, Helm and setup; needs Docker and "make images"
	@.ci/need $(FOR_RELEASE) git=git ssh=openssh-client
	@.ci/unpack .cache/qemu qemu-user-static
	HELM="$(CURDIR)/$(HELM)" $(GO) test -tags setup,release -count=1 -v -timeout 28m -run '^TestRelease$$' $(TESTFLAGS) ./tests/setup

.PHONY: test-helm
test-helm: $(HELM) ## the Helm chart: rendered by Helm, and its containers run in Docker; needs root and "make images"
	HELM="$(CURDIR)/$(HELM)" $(GO) test -tags helm -count=1 -v -timeout 19m $(TESTFLAGS) ./tests/helm

.PHONY: images
images: ## the Debian and the Docker images that test-deb and test-compose keep on this machine; needs root
	@.ci/need $(FOR_DEB)
	$(GO) test -tags deb -count=1 -timeout 28m $(TESTFLAGS) ./tests/deb -only-debian & debian=$$!; \
	$(GO) test -tags compose -count=1 -v -timeout 28m $(TESTFLAGS) -run '^TestImages$$' ./tests/compose; code=$$?; wait $$debian && exit $$code

# The long run builds these two once, and passes them to the tests in DMONITOR_TEST_PACKAGES and DMONITOR_TEST_IMAGE. The version is the
# one that tests/deb and tests/setup expect.
.PHONY: shared-package
shared-package: $(NFPM) $(MD2MAN)
	@.ci/need hugo=hugo
	@mkdir -p .cache
	NFPM="$(CURDIR)/$(NFPM)" MD2MAN="$(CURDIR)/$(MD2MAN)" OUT="$(OUT)" VERSION=v1.10.0 SOURCE_DATE_EPOCH=1767225600 packaging/build deb $$($(GO) env GOARCH)

.PHONY: shared-image
shared-image:
	$(GO) test -tags compose -count=1 -v -timeout 14m $(TESTFLAGS) -run '^TestImages$$' ./tests/compose -keep-image "$(IMAGE)"

### Search for faults

# With CHANGED=1, fuzz, sim-faults and mutants go by what has changed since the last release.
CHANGED ?=

.PHONY: fuzz
fuzz: ## every fuzz target for FUZZTIME (10s); TARGETS="FuzzJudge FuzzWrite" tries those
	@$(if $(CHANGED),CHANGED_AND_FIFTH=$(SEED)) .ci/fuzz $(FUZZTIME) $(TARGETS)

# "make sim" simulates SEEDS stories, beginning with number FIRST, and all that failed once. With SEED it simulates only that one, and
# prints it. It tries PASTS backtests; 0 means one for ten seeds. With CPU_TIME=10m, the search ends after about that much CPU time.
SEEDS    ?= 3000
FIRST    ?= 1
PASTS    ?= 0
CPU_TIME ?= 0

.PHONY: sim
sim: ## thousands of simulated faults; SEED=7 prints one
	$(GO) test -C tests/sim -timeout 0 $(TESTFLAGS) -failed-once -seeds $(SEEDS) -first $(FIRST) -pasts $(PASTS) -cpu-time $(CPU_TIME) -seed $(SEED)
	$(GO) test -count=1 -timeout 0 $(TESTFLAGS) ./tests/sim/beats -seeds $$(($(SEEDS) / 10 + 30)) -first $(FIRST) -seed $(SEED)

# The simulator, and the packages into which it puts faults.
FAULTY := tests/sim services/mailer/outbox internal/rules/oncall internal/base/moment

.PHONY: sim-faults
sim-faults: ## puts old faults back into the mailer, one at a time; 300 simulated stories must find each
	$(if $(CHANGED),.ci/changed --then "$(FAULTY)") $(GO) test -count=1 -vet=off -timeout 0 -v ./tests/sim -run TestOldFaultsAreFound -faults

.PHONY: mutants
mutants: ## breaks the pure packages in 450 small ways, and lists what their tests miss; SAMPLE=2 takes others, ONLY="ID PATH" only those, SHELLS=1 takes 50 in the services
	$(if $(CHANGED),changed=$$(.ci/changed) &&) TEST_PATIENCE=1m $(GO) run ./tests/mutants -sample $(or $(SAMPLE),1) -only "$(ONLY)" \
	  $(if $(SHELLS),-shells) $(if $(CHANGED),-within "$$changed")

.PHONY: chaos
chaos: ROUNDS = 30
chaos: ## ROUNDS (30) outages in which real nodes are killed, frozen or stopped; SEED=7 repeats the same ones
	$(GO) test -tags cluster ./tests/cluster -run 'TestKillRounds$$' -count=1 -v -timeout 24h -rounds $(ROUNDS) -seed $(SEED)

### Measure

# How much "make bench" measures: rounds of the runner, rounds of the whole pipeline, and outages. With one round of the
# pipeline, the run is short, and only shows that everything works.
ROUNDS  ?= 10
TENS    ?= 5
OUTAGES ?= 100
COMMA   := ,

.PHONY: bench
bench: ## measure: running a plugin, dmonitor beside similar programs, idle nodes, from a FAIL to the mail, every command and page (90 minutes)
	@.ci/need cc=gcc dig=bind9-dnsutils ss=iproute2
	$(GO) test -v $(TESTFLAGS) -run '^$$' -bench . $(if $(filter 1,$(ROUNDS)),-short) -benchtime $(ROUNDS)x -timeout 30m ./tests/bench/runner
	$(GO) test -v $(TESTFLAGS) -run '^$$' -bench . $(if $(filter 1,$(TENS)),-short) -benchtime $(TENS)x -timeout 60m ./tests/bench/pipeline
	$(GO) test -v $(TESTFLAGS) -run '^$$' -bench . $(if $(filter 1,$(ROUNDS)),-short) -benchtime 1x -timeout 60m ./tests/bench/idle
	$(GO) test -v $(TESTFLAGS) -run '^$$' -bench . -benchtime $(OUTAGES)x -timeout 60m ./tests/bench/telling
	$(GO) test -v $(TESTFLAGS) -run '^$$' -bench . -benchtime $(OUTAGES)x -timeout 30m ./tests/bench/alerts
	$(GO) test -v $(TESTFLAGS) -run '^$$' -bench . -benchtime 1x ./services/mailer/outbox
	$(GO) test -v $(TESTFLAGS) -run '^$$' -bench . -benchtime 1x -timeout 30m ./tests/bench/wide $(if $(filter 1,$(TENS)),-hosts 100)
	$(GO) test -v $(TESTFLAGS) -run '^$$' -bench . -benchtime 1x -timeout 60m ./tests/bench/size $(if $(filter 1,$(TENS)),-sizes 500 -window 2s,-sizes 2000$(COMMA)20000$(COMMA)100000)

.PHONY: bench-far
bench-far: ## measure: mails, commands and a restart, near and on three continents; needs root (5 minutes)
	@.ci/need ip=iproute2 nsenter=util-linux git=git
	$(GO) test -tags far -v -run '^$$' -bench . -benchtime 1x -timeout 20m $(TESTFLAGS) $(FAR)

.PHONY: bench-noise
bench-noise: ## measure: false outages when requests fail by chance, and how soon a real one is mailed; needs root (6 minutes; SHORT=1: one)
	@.ci/need ip=iproute2 nft=nftables nsenter=util-linux setpriv=util-linux git=git
	@rm -rf .cache/noise
	.ci/in-memory $(GO) test -tags bench -count=1 -v -parallel 4 -timeout 0 ./tests/bench/noise $(if $(SHORT),-short -checks 5 -window 20s -chance 0.05) \
	  -program "$(abspath $(PROGRAM))" -commit "$(COMMIT)" $(TESTFLAGS)

.PHONY: compare
compare: ## measure dmonitor's column of docs/reference/compared.md; logs and mails in .cache/compared (8 minutes)
	@rm -rf .cache/compared
	.ci/in-memory $(GO) test -tags bench -count=1 -v -parallel 8 -timeout 20m $(TESTFLAGS) ./tests/bench/compared

### Check the build and its parts

.PHONY: vuln
vuln: $(GOVULNCHECK) ## known vulnerabilities in what the programs really call
	@.ci/vuln "$(CURDIR)/$(GOVULNCHECK)" ./...

.PHONY: licences
licences: ## whether we accept the licence of every part; the texts go to dist/THIRD-PARTY-LICENCES.txt
	@mkdir -p dist
	@$(GO) run ./tests/supply licences $(MAINS) --out dist/THIRD-PARTY-LICENCES.txt
	@echo "and what the tests need:"
	@$(GO) run ./tests/supply licences --tests --tags $(TAGS) $(PACKAGES)

.PHONY: sbom
sbom: build ## the parts of each program (SBOM): dist/PROGRAM.cdx.json
	@mkdir -p dist
	@$(GO) run ./tests/supply sbom --out dist --version $(VERSION) $(addprefix bin/,$(notdir $(MAINS:/=)))

.PHONY: reproducible
reproducible: ## whether two builds in different folders and circumstances give the same bytes (2 minutes)
	@.ci/reproducible $(VERSION)

.PHONY: alone
alone: ## build and vet both modules without the workspace, as their users do
	@GOWORK=off .ci/each "$(MODULES)" sh -c '$(GO) build -ldflags="-s -w" ./... && $(GO) vet -tags $(TAGS) ./...'

.PHONY: tidy-check
tidy-check: ## whether every go.mod and go.sum is as "go mod tidy" writes it
	@GOWORK=off .ci/each "$(MODULES)" $(GO) mod tidy -diff

# Nobody runs the results, so the compiler need not optimise them. That takes half the time.
QUICK := "-gcflags=all=-N -l -dwarf=false"

.PHONY: cross
cross: ## compile everything, with the tests, for macOS and 32-bit ARM
	GOOS=darwin GOARCH=arm64 $(GO) vet $(QUICK) $(PACKAGES)
	GOOS=linux GOARCH=arm $(GO) build $(QUICK) -ldflags="-s -w" $(MAINS)

$(GOLANGCI_LINT):
	GOBIN="$(CURDIR)/$(TOOLS)" .ci/retry $(GO) install github.com/golangci/golangci-lint/v2/cmd/golangci-lint@v2.16.0
	mv $(TOOLS)/golangci-lint $@

$(NFPM):
	GOBIN="$(CURDIR)/$(TOOLS)" .ci/retry $(GO) install github.com/goreleaser/nfpm/v2/cmd/nfpm@v2.45.2
	mv $(TOOLS)/nfpm $@

$(MD2MAN):
	GOBIN="$(CURDIR)/$(TOOLS)" .ci/retry $(GO) install github.com/cpuguy83/go-md2man/v2@v2.0.7
	mv $(TOOLS)/go-md2man $@

$(HELM):
	GOBIN="$(CURDIR)/$(TOOLS)" .ci/retry $(GO) install helm.sh/helm/v4/cmd/helm@v4.3.3
	mv $(TOOLS)/helm $@

$(GOVULNCHECK):
	GOBIN="$(CURDIR)/$(TOOLS)" .ci/retry $(GO) install golang.org/x/vuln/cmd/govulncheck@v1.11.0
	mv $(TOOLS)/govulncheck $@
