package checks

// Simulated time stands still while a goroutine runs, and nothing interrupts it. This pause takes the place of that.

import "time"

// Hesitate sometimes lets other goroutines go first, as a busy machine does.
func Hesitate() {
	if bits := all.random.Uint64(); bits%8 == 0 {
		time.Sleep(time.Duration(bits >> 8 % uint64(4*time.Millisecond)))
	}
}
