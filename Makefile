# Every way to use this tree. On a fresh Debian 12 machine with Rust and root, each target installs what it needs
# (`make deps`) and cleans up what it started.

SHELL := /bin/bash
CARGO ?= cargo
# For the tests of the web console.
BROWSER_PACKAGES := chromium fonts-noto-cjk

.PHONY: protocol help build host-binaries web package release sign docs docs-generate deps demo test suites proof kubernetes bench check-macos lint lint-text fuzz kill-walk soak clean-labs

help: ## Show the targets
	@sed -n 's/^\([a-z-]*\):.*## /\1\t/p' $(MAKEFILE_LIST) | expand -t 15

build: ## The binary for this machine: target/TUPLE/release/quorate
	$(CARGO) build --release --locked --package quorate

host-binaries: ## The binaries for Linux hosts of both architectures, or of ARCH, next to this machine's
	CARGO='$(CARGO)' scripts/host-binaries $(ARCH)

web: ## Rebuild the console's embedded front end from web/; needs Node.js
	scripts/web build

package: build $(if $(ARCH),host-binaries) ## A tarball, a .deb and an RPM for ARCH (this machine's), in target/package
	ARCH='$(ARCH)' scripts/package

release: ## All files of a release, for both architectures, in target/dist; SIGNING_KEY=ID also signs them
	CARGO='$(CARGO)' scripts/release

sign: ## Sign the checksums of the release in DIST (target/dist) with the GnuPG key SIGNING_KEY
	scripts/sign '$(DIST)'

docs: ## The manual as a searchable offline site, in target/docs
	scripts/docs

docs-generate: build ## Regenerate the CLI and cluster file references and the pictures from the binary
	. scripts/common && scripts/generate_docs.py "$$TARGET_DIR/release/quorate"

deps: ## What the lab and the tests need from Debian
	@scripts/deps

demo: deps build ## Three lab hosts, deployed, proved and broken in front of you
	demo/run

test: ## The core test set; SUITE=ci adds the rest of CI, SUITE=NAME runs one suite instead. Without a lab it runs the rest and lists what it omitted
	@scripts/deps qemu-system-x86 qemu-system-arm qemu-user-static $(BROWSER_PACKAGES) || [ -z "$$CI" ]
	@scripts/test

suites: ## List the suites
	@scripts/suites.py

proof: ## Every case of every test, a soak and a long fuzz; resumes per test; takes PARTS, MINUTES and SHARD
	@scripts/deps qemu-system-x86 qemu-system-arm qemu-user-static $(BROWSER_PACKAGES)
	scripts/proof.py

kubernetes: ## Releases of Kubernetes for lab hosts, from conda-forge; tests otherwise fetch them on first use
	scripts/kubernetes 1.20.3 1.29.4 1.30.3 1.32.3 1.33.4 1.34.3 platform

fuzz: deps ## Every fuzz target for FUZZ_SECONDS each (30); FUZZ_KEEP=1 keeps what it finds in the corpus
	scripts/fuzz

protocol: ## Random faults for the failover protocol: SEEDS of them (100000), beginning with FROM (0)
	FAILOVER_SEEDS=$${SEEDS:-100000} FAILOVER_SEED=$${FROM:-0} $(CARGO) test --locked --package failover --test protocol random_faults -- --nocapture

kill-walk: deps ## Kill the program and its helpers at every step of a deployment, and apply again
	CASES=all scripts/test kill_walk

soak: deps build ## Break lab hosts at random for HOURS (1), again as SEED did; FILE=examples/three-node.yaml
	scripts/soak

bench: build ## Deploying beside Ansible and pyinfra, calculating beside SCRAM, growth, failover times, the cost of safety
	@scripts/deps scram skopeo sysbench wrk qemu-system-x86 qemu-system-arm qemu-user-static $(BROWSER_PACKAGES)
	@failed=(); run() { echo "$$*"; env "$$@" || failed+=("$$*"); }; \
	run bench/run.py; \
	run bench/engines.py; \
	run bench/grow.py; \
	run bench/scale.py; \
	run bench/idle.py; \
	run bench/gateway.py; \
	run bench/gateway.py --lvs; \
	run bench/storage.py; \
	run bench/bootstrap.py; \
	run bench/kubernetes.py; \
	run KUBERNETES=1.20.3 bench/kubernetes.py; \
	run bench/open_psa.py; \
	run bench/survive.py; \
	run bench/history.py; \
	run bench/db_import.py; \
	run bench/web_console.py; \
	run bench/failover.py; \
	run bench/replication.py; \
	run bench/replication.py --timing fast; \
	run bench/patroni.py; \
	run bench/safety.py; \
	if (($${#failed[@]})); then printf 'failed: %s\n' "$${failed[@]}" >&2; exit 1; fi

check-macos: ## Type-check the binary for macOS on Apple silicon
	scripts/check-macos

lint: lint-text ## Formatting, clippy, unused dependencies, scripts, licences and advisories
	$(CARGO) clippy --workspace --all-targets --locked -- -D warnings
	$(CARGO) clippy --workspace --test '*' --locked -- -D warnings
	$(CARGO) clippy --workspace --locked -- -D unused-crate-dependencies

lint-text: ## The lints that need no Rust build
	scripts/lint

clean-labs: ## Remove all lab hosts that tests and trials left on this machine
	scripts/clean-labs
