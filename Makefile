# The commands of this repository, for people and for CI. `make help` lists them. Builds link a
# RocksDB that deploy/rocksdb.sh provides once.

SHELL := /bin/sh
.DEFAULT_GOAL := help
.NOTPARALLEL:

# Outside the work tree, so that several clones share their output.
export CARGO_TARGET_DIR ?= $(HOME)/.cache/acquaint/target
export ACQUAINT_TEST_SDK_DIR ?= $(HOME)/.cache/acquaint/sdk

CARGO ?= cargo
BUILT := $(CARGO_TARGET_DIR)/release/acquaint
# Development builds have no jemalloc. With one set of flags, no command compiles again what another
# has built.
DEVELOP := --locked --no-default-features
# Benchmarks and long runs share this profile, and the RocksDB of development builds.
MEASURE := --locked --profile measure
MEASURED := $(CARGO_TARGET_DIR)/measure
TUNED := $(CARGO_TARGET_DIR)/tune
# A cargo for fully optimised programs, which contain RocksDB. With ROCKSDB=conda-forge, they link
# the library for development instead; `install` ignores this choice.
IS_SHARED := $(if $(filter install,$(MAKECMDGOALS)),,$(filter conda-forge,$(ROCKSDB)))
OPTIMIZED_TOOLS := $(if $(IS_SHARED),tools,compilers)
OPTIMIZED = $(if $(IS_SHARED),,sh deploy/rocksdb.sh) $(CARGO)
# With BINARY=/path/to/acquaint, `demo`, `serve`, `cluster`, `install` and `release` build nothing.
GIVEN := $(BINARY)
BINARY ?= $(CARGO_TARGET_DIR)/debug/acquaint
PREFIX ?= $(HOME)/.local

.PHONY: help
help: ## List the commands (ALL=1: also those for a single subject)
	@awk 'BEGIN { FS = ":.*#[#-] " } \
		/^##@ / { printf "%s\n", substr($$0, 5) } \
		/^[a-z-]+:.*#[#$(if $(ALL),-)] / { printf "  make %-$(if $(ALL),16,11)s %s\n", $$1, $$2 }' $(MAKEFILE_LIST)

##@ Start

.PHONY: compilers
compilers:
	@sh deploy/install-tools.sh build

.PHONY: tools
tools: compilers #- Install the missing build tools (with apt; elsewhere list them), and RocksDB for development
	@sh deploy/rocksdb.sh

.PHONY: build
build: $(OPTIMIZED_TOOLS) #- Build the fully optimised program
	$(OPTIMIZED) build --release --locked --bin acquaint
	@sh deploy/symbols.sh "$(BUILT)"
	@echo "built $(BUILT)"

# With `--workspace` the libraries have the features of `make test`, which then reuses them.
.PHONY: program
program: $(if $(GIVEN),,tools)
	$(if $(GIVEN),,$(CARGO) build $(DEVELOP) --workspace --bin acquaint)
	@test -f "$(BINARY)" && test -x "$(BINARY)" || { echo "make: BINARY=$(BINARY) is no program" >&2; exit 1; }

.PHONY: measured
measured: tools #- Build the program for measuring: optimised, with symbols, without LTO
	$(CARGO) build $(MEASURE) --workspace --bin acquaint
	@echo "built $(MEASURED)/acquaint"

.PHONY: tune
tune: tools #- Build an optimised program that follows an edit within about a minute
	@sh benches/tune.sh acquaint

# PREFIX=/usr/local installs in /usr/local/bin.
.PHONY: install
install: $(if $(GIVEN),program,build) ## Put the fully optimised program into ~/.local/bin
	@install -d "$(PREFIX)/bin"
	@install -m 755 "$(or $(GIVEN),$(BUILT))" "$(PREFIX)/bin/acquaint"
	@echo "installed $(PREFIX)/bin/acquaint"
	@case ":$$PATH:" in *":$(PREFIX)/bin:"*) ;; \
		*) echo "add it to the PATH:  export PATH=\"$(PREFIX)/bin:\$$PATH\"" ;; esac

# DEMO_EXIT=1 exits afterwards.
.PHONY: demo
demo: program ## Start a node, load sample data, look a customer up
	@exec "$(BINARY)" demo $(DEMO_FLAGS)

.PHONY: serve
serve: program ## Serve on 127.0.0.1:8080 with config/acquaint.toml
	"$(BINARY)" serve --config config/acquaint.toml

.PHONY: cluster
cluster: program ## Kill one of three nodes, show that nothing is lost
	@ACQUAINT_TEST_BIN="$(BINARY)" sh tests/cluster.sh

##@ Everyday

.PHONY: check
check: tools ## Compile and lint everything, without linking
	$(CARGO) clippy $(DEVELOP) --workspace --all-targets -- -D warnings

.PHONY: t
t: tools ## Test one crate: make t CRATE=identity [TEST=name]
	$(CARGO) test $(DEVELOP) --package acquaint-features --package acquaint-$(CRATE) $(TEST)

.PHONY: verify
verify: #- Check format, lints and documentation; write nothing
	@sh tests/run.sh verify

.PHONY: fix
fix: tools ## Format the code, apply the corrections of clippy
	$(CARGO) clippy $(DEVELOP) --workspace --all-targets --fix --allow-dirty --allow-staged
	$(CARGO) fmt --all

.PHONY: docs
docs: tools #- Build the documentation of every crate; a warning is an error
	RUSTDOCFLAGS="-D warnings" $(CARGO) doc $(DEVELOP) --workspace --no-deps

# SITE=another directory.
SITE ?= target/site

.PHONY: site
site: ## Build the manual as a site with search into target/site (installs mdBook)
	@mdbook="$$(sh deploy/site/mdbook.sh)" && python3 -B deploy/site/build.py "$$mdbook" "$(SITE)"

##@ Gates

.PHONY: test
test: ## Run what CI runs: checks of text, build, lints, tests
	@sh tests/run.sh test

.PHONY: test-all
test-all: ## Also run the long tests
	@sh tests/run.sh all

.PHONY: test-long
test-long: #- Run all tests at full size, and the long runs
	@sh tests/run.sh long

.PHONY: deny
deny: #- Check licences, banned crates and sources of the dependencies (installs cargo-deny)
	@$(CARGO) deny --version >/dev/null 2>&1 || $(CARGO) install --locked cargo-deny
	$(CARGO) deny check licenses bans sources

.PHONY: advisories
advisories: #- Check the dependencies for known vulnerabilities (needs the network)
	@$(CARGO) deny --version >/dev/null 2>&1 || $(CARGO) install --locked cargo-deny
	$(CARGO) deny check advisories

.PHONY: sdk
sdk: console-tools program #- Run the tests with the real tracking SDKs and an OAuth issuer (installs them first)
	@sh deploy/install-tools.sh sdk
	@sh tests/sdk/install.sh
	$(CARGO) test $(DEVELOP) -p acquaint-features -p acquaint-tests --test all -- sdk:: vendors:: --nocapture --test-threads=1

.PHONY: clients
clients: #- Build the client libraries for Python and TypeScript into target/clients
	@sh deploy/install-tools.sh sdk
	@sh deploy/clients.sh

.PHONY: openapi
openapi: tools #- Test the API document with client generators, its page in Chromium, and each answer (installs them first)
	@sh deploy/install-tools.sh openapi
	@sh tests/openapi/install.sh
	$(CARGO) test $(DEVELOP) -p acquaint-features -p acquaint-http --test surface openapi_ -- --nocapture

CONSOLE_TEST = $(CARGO) test $(DEVELOP) -p acquaint-features -p acquaint-tests --test all -- --nocapture

.PHONY: console-tools
console-tools: tools
	@sh deploy/install-tools.sh openapi
	@sh tests/console/install.sh

.PHONY: console
console: console-tools #- Test the console in Chromium: pages, accessibility, attacks, a node down (installs it first)
	$(CARGO) build $(DEVELOP) -p acquaint-features -p acquaint-cli
	$(CONSOLE_TEST) console::

.PHONY: console-pictures
console-pictures: console-tools program #- Take the pictures of docs/guides/console.md
	@sh deploy/install-tools.sh pictures
	ACQUAINT_TEST_BIN="$(abspath $(BINARY))" $(CONSOLE_TEST) --ignored console::pictures
	pngquant --force --strip --nofs --ext .png 64 docs/pictures/console/*.png

.PHONY: observe
observe: tools #- Test the dashboards on three nodes, and the alerts with real faults (5 minutes; installs Prometheus)
	@sh deploy/install-tools.sh observe
	$(CARGO) build $(DEVELOP) -p acquaint-features -p acquaint-cli
	$(CARGO) test $(DEVELOP) -p acquaint-features -p acquaint-tests --test all observability:: -- --nocapture --include-ignored --test-threads=1

.PHONY: experience
experience: program #- Compare measures and segments with DuckDB, and the forecast with the CDNOW log (installs both)
	@sh deploy/install-tools.sh sdk
	sh tests/experience/run.sh "$(BINARY)"

.PHONY: annotation
annotation: program #- Test annotation with llama.cpp and a small open model (installs both)
	@sh deploy/install-tools.sh sdk
	sh tests/annotation/run.sh "$(BINARY)"

LONG_TEST = $(CARGO) test $(MEASURE) -p acquaint-features -p acquaint-tests --test all

.PHONY: import-full
import-full: measured #- Import the whole omnichannel sample in several orders (minutes)
	ACQUAINT_TEST_IMPORT_LINES=all $(LONG_TEST) import_orders:: -- --nocapture --test-threads=1

.PHONY: fuzz
fuzz: tools #- Run the fuzz targets for MINUTES=10 (TARGET=part_of_a_name, SEED=n repeats a crash)
	@sh tests/fuzz.sh

.PHONY: graphs
graphs: tools #- Test identity with random graphs (GRAPHS=n in all, GRAPHS_FROM=n is the first seed)
	@sh tests/graphs.sh

.PHONY: attacks
attacks: tools #- Attack the customers of servers with a public key in random worlds (GRAPHS=n, 100,000 by default)
	@GRAPHS_ONLY=::attacks:: sh tests/graphs.sh

.PHONY: attack
attack: measured #- Attack a node with huge customers, floods and slow connections, print what others notice (2 minutes)
	$(LONG_TEST) attack:: -- --ignored --nocapture

.PHONY: worst-days
worst-days: tools #- Test kiosks, shared mailboxes and a million browsers at full size (minutes, 6 GB of memory)
	ACQUAINT_TEST_WORST_DAYS=full $(CARGO) test $(MEASURE) -p acquaint-features -p acquaint-identity --lib worst_days -- --nocapture --test-threads=1

.PHONY: orders
orders: measured #- Compare identity for ORDERS=20 random orders of two streams, on 1, 3 and 7 anchors groups
	ACQUAINT_TEST_IMPORT_LINES=all ACQUAINT_TEST_ORDERS=$${ORDERS:-20} ACQUAINT_TEST_CUSTOMERS=$${CUSTOMERS:-20000} \
		$(LONG_TEST) identity_orders:: -- --nocapture

.PHONY: kill-long
kill-long: measured #- Kill a node with kill -9 a thousand times (KILL_ROUNDS=n, KILL_SEED=n repeats a run)
	ACQUAINT_TEST_KILL_ROUNDS=$${KILL_ROUNDS:-1000} $(LONG_TEST) kill_nine:: -- --nocapture --test-threads=1

.PHONY: model
model: measured #- Mix merges, erasure, retention, triggers and restores in SEEDS=20 histories (SEED=n is the first)
	ACQUAINT_TEST_MODEL_SEED=$${SEED:-2} ACQUAINT_TEST_MODEL_SEEDS=$${SEEDS:-20} $(LONG_TEST) model::promises_hold_in_long -- --nocapture

.PHONY: power-loss
power-loss: measured #- Cut the power CUTS=200 times (Linux, root; ACQUAINT_TEST_POWER_SEED=n repeats the choices)
	ACQUAINT_TEST_POWER_CUTS=$${CUTS:-200} $(LONG_TEST) power_loss:: -- --nocapture --test-threads=1

.PHONY: mutations
mutations: tools #- Insert known bugs one by one, and report the test that catches each (NUMBERS="1 8" selects some)
	@sh tests/mutations.sh $(NUMBERS)

.PHONY: simulate
simulate: tools #- Run clusters with random faults in virtual time (HOURS=n virtual, MINUTES=n real, SEED=n repeats one, LAYOUTS=1 moves groups)
	$(CARGO) build $(MEASURE) --workspace --bin simulate
	"$(MEASURED)/simulate" $(if $(LAYOUTS),--layouts) \
		$(if $(SEED),--seed $(SEED),--hours $${HOURS:-1} --minutes $${MINUTES:-600})

.PHONY: faults
faults: measured #- Inject FAULTS=100 faults into three nodes in separate networks (Linux, root; ACQUAINT_TEST_FAULTS_SEED=n)
	@sh deploy/install-tools.sh faults
	ACQUAINT_TEST_FAULTS=$${FAULTS:-100} $(LONG_TEST) cluster_faults:: -- --nocapture --include-ignored --test-threads=1

##@ Deployment

ENGINE ?= docker
IMAGE ?= acquaint:local
# A release has other compiler flags, so it has a target directory of its own.
SHIPPED := $(CARGO_TARGET_DIR)/shipped
DIST ?= target/dist

# Podman's default format has no health check.
# IMAGE=name:tag, ENGINE=podman, BASE=another base image, IMAGE_FLAGS=further flags of the build.
.PHONY: image
image: ## Build the container image
	$(ENGINE) build --file deploy/container/Containerfile --tag "$(IMAGE)" \
		$(if $(findstring podman,$(ENGINE))$(findstring buildah,$(ENGINE)),--format docker) \
		--build-arg ACQUAINT_COMMIT="$$(git describe --always --dirty --abbrev=12 --exclude='*')" \
		--build-arg SOURCE_DATE_EPOCH="$$(git log -1 --format=%ct || echo 0)" \
		$(if $(BASE),--build-arg BASE="$(BASE)") $(IMAGE_FLAGS) .

# BINARY=a built program.
.PHONY: release
release: ## Write program, chart and checksums into target/dist
release: $(if $(GIVEN),,compilers)
	$(if $(GIVEN),,sh deploy/release/build.sh "$(SHIPPED)")
	@python3 -B deploy/release/package.py $(if $(filter 1,$(NOT_PORTABLE)),--not-portable) \
		"$(or $(GIVEN),$(SHIPPED)/release/acquaint)" "$(DIST)"

# The commit of the latest release, and its program.
RELEASE ?= 3b70177d
RELEASED ?= $(CARGO_TARGET_DIR)/releases/$(RELEASE)/acquaint

.PHONY: released
released: tools
	@$(if $(filter file,$(origin RELEASED)),sh tests/releases/build.sh "$(CARGO_TARGET_DIR)" "$(RELEASE)")

.PHONY: record-release
record-release: released #- Record the data and answers of RELEASE=commit, which `make test` then replays (Linux; RELEASED=its program)
	@python3 -B tests/releases/record.py "$(RELEASED)" "$(RELEASE)"

.PHONY: upgrade
upgrade: released #- Convert three nodes of the latest release that were killed during writes (Linux; builds it; RELEASED=its program)
	$(CARGO) build $(DEVELOP) -p acquaint-features -p acquaint-cli
	python3 -B tests/releases/conversion.py "$(CARGO_TARGET_DIR)/debug/acquaint" "$(RELEASED)"

.PHONY: deploy-check
deploy-check: $(if $(GIVEN),,tools) #- Validate image, compose file, chart, unit and release, and run their nodes (installs the tools; TEST=part_of_a_name)
	$(if $(GIVEN),,$(CARGO) build $(DEVELOP) --workspace --bins)
	@sh tests/deploy/run.sh "$(or $(GIVEN),$(CARGO_TARGET_DIR)/debug/acquaint)" $(TEST)

.PHONY: containers
containers: #- Build the image, run it in Podman and Compose, apply the chart to kube-apiserver (root; BINARY=skips compiling)
	@sh tests/containers/run.sh "$(GIVEN)" $(TEST)

##@ Benchmarks

# The programs are selected by `--bin` alone. With their packages, Cargo would compile the libraries
# again, with other features. TUNE=1 measures the build of `make tune`.
BENCH_PROGRAMS = bench $(if $(ACQUAINT_TEST_BIN),,acquaint)
BENCH = $(if $(TUNE),$(TUNED),$(MEASURED))/bench
PUBLISH = --json benches/results/full.json --report docs $(if $(RESUME),--resume)

.PHONY: bench-programs
bench-programs: tools
	$(if $(TUNE),sh benches/tune.sh $(BENCH_PROGRAMS),$(CARGO) build $(MEASURE) --workspace $(BENCH_PROGRAMS:%=--bin %))

.PHONY: bench-quick
bench-quick: bench-programs ## Print the main ratios, live traffic and processor costs, add them to the history
	"$(BENCH)" quick $(if $(TUNE),,--history benches/history.ndjson)

.PHONY: bench
bench: bench-programs ## Write docs/benchmarks.md (over an hour), or run ONE="filters" (ONE=help lists them)
	"$(BENCH)" $(or $(ONE),full $(if $(TUNE),,$(PUBLISH)))

.PHONY: baseline
baseline: tools #- Build the program for measuring of the latest release, unless it is there
	@sh benches/baseline.sh "$(RELEASE)"

.PHONY: bench-compare
bench-compare: bench-programs baseline #- Compare this program with the baseline (ONE=compare/singles selects a load)
	"$(BENCH)" $(or $(ONE),compare) --against "$(CARGO_TARGET_DIR)/baseline/$(RELEASE)/measure/acquaint"
