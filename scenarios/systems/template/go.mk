# A Raft with goroutines, timers and a mutex, on the kit for Go (docs/go.md in the manual).
libraft.so libgoroutines.so: $(wildcard goroutines/*.go goroutines/go.*)
	$(BUILD_GO) goroutines $@

test-goroutines: libgoroutines.so
	$(WAVETANK) run election.textproto --system ./libgoroutines.so --seeds 1..100

# A whole Raft with its own sockets and files.
libsockets.so: $(wildcard sockets/*.go sockets/go.*)
	$(BUILD_GO) sockets $@

test-sockets: libsockets.so
	$(WAVETANK) run any_raft --system ./libsockets.so --seeds 1..2
	$(WAVETANK) run --swarm --system ./libsockets.so --seeds 1..20
