# Without cargo, or with `make CARGO=`, rustc builds it alone. Then it can use no crates.
CARGO = $(if $(shell command -v cargo),cargo)

ifneq ($(CARGO),)
.PHONY: libraft.so
libraft.so:
	$(CARGO) build --quiet --release --target-dir target
	cp -fp target/release/libraft.so $@
else
libraft.so: $(wildcard *.rs) wavetank_system.h $(wildcard wavetank/*.h wavetank/kit/*.h)
	$(CC) -O2 -g -fPIC -I. -DWT_KIT= -include wavetank/kit.h -c -x c /dev/null -o kit.o
	rustc --edition 2021 -O -C debug-assertions -C panic=abort --crate-type cdylib -C link-arg=kit.o -o $@ raft.rs
endif
