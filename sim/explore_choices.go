package sim

// Choices dictates the random choices of one handler, so that a model checker can try them all.
//
// A small choice is a call of Bool, or of IntN or a similar method with at most 32 values. The handler's small choices
// are the digits of Index, the first one being the least significant. Any other call of those methods is a large choice,
// and gets an arbitrary value.
type Choices struct {
	Index    int  `json:"index,omitempty"`    // less than MaxWays
	Thorough bool `json:"thorough,omitempty"` // a small choice may have up to 1,024 values

	// Probe is the number of a large choice, counted from 1, that gets one of its lowest values instead. If Probe is
	// negative, the choice gets one of its highest.
	Probe int `json:"probe,omitempty"`

	Salt uint16 `json:"salt,omitempty"` // determines the arbitrary values; its highest bit is unused
}

// Chosen counts the random choices that a handler has made under [Choices].
type Chosen struct {
	Ways  int // the product of the small choices' numbers of values
	Large int // at most 127
	Raw   int // calls of Uint64 and Float64, and any further large choices
}

// Limits on the choices of one handler. A choice that would exceed MaxWays is a large one.
const (
	MaxWays         = 1 << 12
	maxLargeChoices = 1<<7 - 1
)

// A Rand has no room for a pointer to its Choices, and no time to test one in Uint64. So a dictated stream keeps them in
// its key, and is recognized by its position, which starts further on than any run can draw.
const (
	dictatedStart uint64 = 1 << 63
	goldenInverse uint64 = 0xf1de83e19937733d // golden*goldenInverse is 1, modulo 2^64
)

// position returns the number of draws so far, plus dictatedStart for a dictated stream. Each draw adds golden to n, so
// multiplying by its inverse recovers the count.
func (r *Rand) position() uint64 { return r.n * goldenInverse }

// underModelChecker reports whether a model checker dictates the stream's results; see Choices.
func (r *Rand) underModelChecker() bool { return r.position() >= dictatedStart }

// bitField is a range of bits in the key of a dictated stream.
type bitField struct{ shift, width uint }

// These are the fields of the key. They are functions because a struct cannot be a constant.

func indexBits() bitField    { return bitField{0, 16} }  // the digits of Choices.Index that have not been used
func waysBits() bitField     { return bitField{16, 16} } // Chosen.Ways so far
func largeBits() bitField    { return bitField{32, 7} }  // Chosen.Large so far
func probeBits() bitField    { return bitField{39, 7} }  // the absolute value of Choices.Probe
func highBits() bitField     { return bitField{46, 1} }  // Choices.Probe is negative
func thoroughBits() bitField { return bitField{47, 1} }  // Choices.Thorough
func saltBits() bitField     { return bitField{48, 15} } // Choices.Salt

// get returns a field of a dictated stream's key.
func (r *Rand) get(f bitField) uint64 { return r.key >> f.shift & (1<<f.width - 1) }

// put sets a field of a dictated stream's key.
func (r *Rand) put(f bitField, value uint64) {
	mask := uint64(1)<<f.width - 1
	r.key = r.key&^(mask<<f.shift) | (value&mask)<<f.shift
}

// stream returns a Rand that gives a handler these choices instead of random values. A Rand has only two words, so the
// choices are packed into bit fields of its key, and its position marks it as dictated.
func (c Choices) stream() Rand {
	r := Rand{n: dictatedStart} // 2^63 times an odd number is 2^63, so this is also the position
	r.put(indexBits(), uint64(c.Index))
	r.put(waysBits(), 1) // the product of no choices so far
	r.put(probeBits(), uint64(max(c.Probe, -c.Probe)))
	r.put(saltBits(), uint64(c.Salt))
	if c.Probe < 0 {
		r.put(highBits(), 1)
	}
	if c.Thorough {
		r.put(thoroughBits(), 1)
	}
	return r
}

// chosen counts the choices that a handler has made from a dictated stream. Only large choices and raw draws advance its
// position.
func (r *Rand) chosen() Chosen {
	large := int(r.get(largeBits()))
	draws := int(r.position() - dictatedStart)
	return Chosen{Ways: int(r.get(waysBits())), Large: large, Raw: draws - large}
}

// dictatedChoice returns the next choice, from 0 to n-1, of a stream that a model checker dictates. The checker
// enumerates all combinations of small choices by counting up Choices.Index, so a small choice takes the lowest digit,
// in base n, of what remains of that index. A choice with too many values, or too many combinations so far, is a large
// one.
func (r *Rand) dictatedChoice(n uint64) uint64 {
	maxSmall := uint64(32)
	if r.get(thoroughBits()) == 1 {
		maxSmall = 1024
	}
	ways := r.get(waysBits())
	if n > maxSmall || ways*n > MaxWays {
		return r.largeChoice(n)
	}
	index := r.get(indexBits())
	r.put(indexBits(), index/n)
	r.put(waysBits(), ways*n)
	return index % n
}

// largeChoice returns a choice from 0 to n-1 that has too many values to enumerate. The result is arbitrary, unless
// Choices.Probe selects this choice. It is then within the lowest or the highest 1/2048 of the range.
func (r *Rand) largeChoice(n uint64) uint64 {
	// The key of r includes Choices.Probe, so draw from another stream. Probing one choice must not change the others.
	own := NewRand(r.get(saltBits()), r.position())
	arbitrary := own.Uint64()
	r.n += golden                    // count one draw, as Uint64 does
	number := r.get(largeBits()) + 1 // of this large choice in the handler, from 1
	if number > maxLargeChoices {    // the counter is full, so this choice cannot be probed
		return arbitrary % n
	}
	r.put(largeBits(), number)
	if number != r.get(probeBits()) {
		return arbitrary % n
	}
	// With the very lowest value, two random identifiers would be equal, which no protocol has to expect.
	offset := arbitrary % (n/2048 + 1)
	if r.get(highBits()) == 1 {
		return n - 1 - offset
	}
	return offset
}
