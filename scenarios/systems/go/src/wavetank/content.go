// The bytes of a file, as its server sees them. A hole needs no memory.
package wavetank

import "bytes"

const blockBytes = 64 << 10

var zeros [blockBytes]byte

type content struct {
	size   int64
	blocks map[int64][]byte // by their number. Zeros follow a short block
	mapped *mappedFile      // nil until the file is mapped into memory
}

func (c *content) write(place int64, data []byte) {
	if end := place + int64(len(data)); end > c.size {
		c.size = end
	}
	if c.blocks == nil {
		c.blocks = map[int64][]byte{}
	}
	c.mapped.write(place, data)
	for len(data) > 0 {
		block, at := c.blocks[place/blockBytes], place%blockBytes
		size := least(int64(len(data)), blockBytes-at)
		if at < int64(len(block)) || !bytes.Equal(data[:size], zeros[:size]) {
			block = append(block, zeros[:at+size-least(at+size, int64(len(block)))]...)
			copy(block[at:], data)
			c.blocks[place/blockBytes] = block
		}
		place, data = place+size, data[size:]
	}
}

func (c *content) read(place int64, to []byte) int {
	to = to[:least(int64(len(to)), c.size-least(place, c.size))]
	for rest := to; len(rest) > 0; {
		block, at := c.blocks[place/blockBytes], place%blockBytes
		part := rest[:least(int64(len(rest)), blockBytes-at)]
		copy(part[copy(part, block[least(at, int64(len(block))):]):], zeros[:])
		place, rest = place+int64(len(part)), rest[len(part):]
	}
	return len(to)
}

func (c *content) shorten(size int64) {
	c.size = size
	c.mapped.resize(size)
	for number, block := range c.blocks {
		if kept := size - number*blockBytes; kept <= 0 {
			delete(c.blocks, number)
		} else {
			c.blocks[number] = block[:least(kept, int64(len(block)))]
		}
	}
}
