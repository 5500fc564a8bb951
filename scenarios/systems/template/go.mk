libraft.so: raft.go wavetank_system.h
	go build -buildmode=c-shared -o $@ $<

# The same Raft with goroutines, timers and a mutex, on the kit for Go (docs/go.md in the manual).
libgoroutines.so: $(wildcard goroutines/*.go goroutines/go.*)
	$(BUILD_GO) goroutines $@

test-goroutines: libgoroutines.so
	$(WAVETANK) run election.textproto --system ./libgoroutines.so --seeds 1..100
