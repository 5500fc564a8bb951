# Without cargo, or with `make CARGO=`, rustc builds it alone. Then it can use no other crates.
CARGO = $(if $(shell command -v cargo),cargo)
RUST_OPTIONS = --edition 2021 -O -C debug-assertions -C panic=abort

ifneq ($(CARGO),)
.PHONY: libraft.so
libraft.so:
	$(CARGO) build --quiet --release --target-dir target
	cp -fp target/release/libraft.so $@
else
libraft.so: $(wildcard *.rs kit/*.rs) $(wildcard kit/*.h kit/wavetank/*.h kit/wavetank/kit/*.h)
	$(CC) -O2 -g -fPIC -Ikit -DWT_KIT= -include wavetank_system.h -include wavetank/kit.h -c -x c /dev/null -o kit.o
	rustc $(RUST_OPTIONS) --crate-type rlib --crate-name wavetank kit/lib.rs
	rustc $(RUST_OPTIONS) --crate-type cdylib --extern wavetank_kit=libwavetank.rlib -C link-arg=kit.o -o $@ raft.rs
endif

# A whole Raft on tokio, with its own sockets and files. If Debian's librust-tokio-dev is installed, all
# crates come from Debian, offline. For those of crates.io, remove sockets/Cargo.lock and use `make CRATES=`.
CRATES = $(if $(wildcard /usr/share/cargo/registry/tokio-1.*),/usr/share/cargo/registry)
OFFLINE = --offline --config 'source.crates-io.replace-with="local"' --config 'source.local.directory="$(CRATES)"'

.PHONY: libsockets.so
libsockets.so:
	$(or $(CARGO),cargo) build --quiet --release --manifest-path sockets/Cargo.toml --target-dir target \
	    $(if $(CRATES),$(OFFLINE))
	cp -fp target/release/libsockets.so $@

test-sockets: libsockets.so
	$(WAVETANK) run any_raft --system ./libsockets.so --seeds 1..2
	$(WAVETANK) run --swarm --system ./libsockets.so --seeds 1..20
