
# For your own server, change these three. docs/executables.md in Wavetank's manual has the
# placeholders, the other protocols, and patterns for the server's log.
SERVER = @built@
COMMAND = @command@ {id} {peers} {dir} {heartbeat_ms} {election_ms}
CLIENT = --client line:27000

# For example: make test-all OPTIONS='--seeds fresh'
OPTIONS = --seeds 1..100

.PHONY: test test-all
test: $(SERVER)
	$(WAVETANK) run partitions.textproto power_cuts.textproto --exec '$(COMMAND)' $(CLIENT) --seeds 1..3

test-all: $(SERVER)
	$(WAVETANK) run --swarm --exec '$(COMMAND)' $(CLIENT) $(OPTIONS)
@rule@
