package services

import (
	"fmt"
	"math"
	"math/bits"
	"time"

	"lightcone/sim"
)

// Requests and replies are sent as sim.Words, which needs no allocation. A parity bit models a connection's checksum: a
// message that the network has corrupted is dropped.

// errand is the content of a request, shared by all its attempts.
type errand struct {
	token uint64 // the same for all attempts, including retries by upstream callers; for a copy, the version
	key   uint32
	flags flags
}

// addressed returns the errand for an endpoint of the callee.
func (e errand) addressed(endpoint uint16) errand {
	if endpoint != 0 {
		e.flags, e.token = e.flags|hasEndpoint, e.token&^endpointMask|uint64(endpoint)
	}
	return e
}

type flags uint8

const (
	isWrite flags = 1 << iota
	isUrgent
	isCopy
	isReply
	hasEndpoint // the low bits of the token are the endpoint, since a request has no other room for it
	isCancel
	parityBit = 7
)

const endpointMask = 1<<10 - 1

// result is the outcome of a request.
type result struct {
	version uint64 // the key's version at a store, or 0; from a message queue, the receipt
	blame   uint16 // the service where an error originated
	outcome Outcome
	detail  detail // a single field, since the compiler keeps only structs of up to four fields in registers
}

// detail says more about an error.
type detail uint8

const (
	limited detail = 1 + iota // a rate limit rejected the request
	unheard                   // the caller gave up without a response; never sent
)

type request struct {
	errand
	attempt ref
	within  time.Duration // 0 means no deadline
}

type reply struct {
	result
	attempt ref
}

type cancel struct{ attempt ref }

const slotMask = 1<<24 - 1

func sealed(w sim.Words) sim.Words {
	w.A |= uint64(bits.OnesCount64(w.A^w.B^w.C)&1) << parityBit
	return w
}

func intact(w sim.Words) bool { return bits.OnesCount64(w.A^w.B^w.C)&1 == 0 }

func requestWords(attempt ref, e errand, within time.Duration) sim.Words {
	return sealed(sim.Words{A: uint64(e.flags) | uint64(attempt.slot)<<8 | uint64(e.key)<<32,
		B: uint64(attempt.serial) | uint64(math.Float32bits(float32(float64(within))))<<32, C: e.token})
}

func replyWords(attempt ref, r result) sim.Words {
	return sealed(sim.Words{A: uint64(isReply) | uint64(attempt.slot)<<8 | uint64(r.blame)<<32 | uint64(r.outcome)<<48 | uint64(r.detail&limited)<<56,
		B: uint64(attempt.serial), C: r.version})
}

func cancelWords(attempt ref) sim.Words {
	return sealed(sim.Words{A: uint64(isCancel) | uint64(attempt.slot)<<8, B: uint64(attempt.serial)})
}

func attemptIn(w sim.Words) ref { return ref{uint32(w.A >> 8 & slotMask), uint32(w.B)} }

func errandIn(w sim.Words) errand { return errand{w.C, uint32(w.A >> 32), flags(w.A) & (isReply - 1)} }

func endpointIn(w sim.Words) int {
	if flags(w.A)&hasEndpoint == 0 {
		return 0
	}
	return int(w.C & endpointMask)
}

func withinIn(w sim.Words) time.Duration {
	return time.Duration(math.Float32frombits(uint32(w.B >> 32)))
}

func resultIn(w sim.Words) result {
	return result{version: w.C, blame: uint16(w.A >> 32), outcome: Outcome(w.A >> 48), detail: detail(w.A >> 56)}
}

// meaning decodes a message for observers.
func meaning(w sim.Words) sim.Message {
	switch {
	case !intact(w):
		return "damaged"
	case flags(w.A)&isReply != 0:
		return reply{resultIn(w), attemptIn(w)}
	case flags(w.A)&isCancel != 0:
		return cancel{attemptIn(w)}
	}
	return request{errandIn(w), attemptIn(w), withinIn(w)}
}

func (r request) String() string {
	verb := "read"
	if r.flags&isCopy != 0 {
		verb = "copy"
	} else if r.flags&isWrite != 0 {
		verb = "write"
	}
	text := fmt.Sprintf("%s k%d", verb, r.key)
	if r.flags&isUrgent != 0 {
		text += ", urgent"
	}
	if r.within > 0 {
		text += fmt.Sprintf(" within %v", r.within.Round(time.Microsecond))
	}
	return text
}

func (r reply) String() string {
	if r.detail == limited {
		return "rate limited"
	}
	return r.outcome.String()
}

func (cancel) String() string { return "cancel" }

// mixed hashes two words with the finalizer of SplitMix64.
func mixed(a, b uint64) uint64 {
	z := a + (b+1)*0x9e3779b97f4a7c15
	z = (z ^ z>>30) * 0xbf58476d1ce4e5b9
	z = (z ^ z>>27) * 0x94d049bb133111eb
	return z ^ z>>31
}

// draw samples a duration, capped at about 70 years.
func draw(l Law, r *sim.Rand) time.Duration {
	if l == nil {
		return 0
	}
	return rounded(l.Sample(r))
}

func rounded(ns float64) time.Duration {
	switch {
	case !(ns > 0):
		return 0
	case ns > 1<<61:
		return 1 << 61
	}
	return time.Duration(ns + 0.5)
}
