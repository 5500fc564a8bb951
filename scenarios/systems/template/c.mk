libraft.so: raft.c wavetank_system.h $(wildcard wavetank/*.h wavetank/kit/*.h)
	$(CC) -std=c99 -Wall -Wextra -O2 -shared -fPIC -I. -o $@ $<
