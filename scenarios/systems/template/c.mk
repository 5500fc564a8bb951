libraft.so: raft.c wavetank_system.h $(wildcard wavetank/*.h wavetank/kit/*.h)
	$(CC) -std=c99 -Wall -Wextra -O2 -g -shared -fPIC -I. -o $@ $<
