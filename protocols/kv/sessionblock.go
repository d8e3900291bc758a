package kv

import (
	"iter"
	"slices"
	"sort"
)

// blockSize is the number of sessions in a full block.
const blockSize = 128

// sessionBlock holds consecutive sessions of a large table. An outage leaves many sessions that nobody uses again, and copying
// them into every later snapshot would take quadratic time. So a block is frozen until one of its sessions changes, and clones
// share it.
type sessionBlock struct {
	last   uint64    // no session of the block has a higher number, and those of later blocks do
	thawed []session // nil if the block is frozen

	// frozen is nil or a frozenSessions. Unlike the target of a pointer, a value in an interface cannot change, so strict
	// mode does not hash it again for each snapshot.
	frozen any
}

type frozenSessions struct {
	n        int
	sessions [blockSize]session
}

func (b *sessionBlock) freeze() {
	if b.frozen != nil {
		return
	}
	f := frozenSessions{n: len(b.thawed)}
	copy(f.sessions[:], b.thawed)
	b.frozen = f
	b.thawed = nil
}

func (b *sessionBlock) thaw() {
	b.thawed = b.read()
	b.frozen = nil
}

// read returns the sessions without changing the block. They are a copy if it is frozen.
func (b *sessionBlock) read() []session {
	if b.frozen == nil {
		return b.thawed
	}
	f := b.frozen.(frozenSessions)
	return f.sessions[:f.n]
}

// archive moves the older sessions of a large table into blocks.
func (s *Store) archive() {
	for len(s.sessions) > blockSize {
		b := sessionBlock{last: s.sessions[blockSize-1].number, thawed: s.sessions[:blockSize]}
		b.freeze()
		s.blocks = append(s.blocks, b)
		s.archived += blockSize
		s.sessions = s.sessions[blockSize:]
	}
}

// freezeEvery is the number of commands after which a store freezes its blocks again. Clone cannot do so, since it must not
// change the store. A block that is in use is thus copied twice in that period.
const freezeEvery = 1024

func (s *Store) freezeBlocks() {
	for i := range s.blocks {
		s.blocks[i].freeze()
	}
}

// blockOf returns the index of the block that a session's number belongs to. It returns false for a newer session.
func (s *Store) blockOf(number uint64) (i int, ok bool) {
	if len(s.blocks) == 0 || number > s.blocks[len(s.blocks)-1].last {
		return 0, false
	}
	return sort.Search(len(s.blocks), func(i int) bool { return s.blocks[i].last >= number }), true
}

// deleteSession deletes a session that the table has.
func (s *Store) deleteSession(number uint64) {
	i, isArchived := s.blockOf(number)
	if !isArchived {
		s.sessions = withoutSession(s.sessions, number)
		return
	}
	b := &s.blocks[i]
	b.thaw()
	b.thawed = withoutSession(b.thawed, number)
	s.archived--
	if len(b.thawed) == 0 {
		s.blocks = slices.Delete(s.blocks, i, i+1)
	}
}

func withoutSession(sessions []session, number uint64) []session {
	// Old sessions expire first, so closing the gap from the front moves few others.
	copy(sessions[1:], sessions[:sessionPlace(sessions, number)])
	sessions[0] = session{}
	return sessions[1:]
}

// allSessions yields the sessions in order, and does not change the store. Only those that are not frozen can be modified.
func (s *Store) allSessions() iter.Seq[*session] {
	return func(yield func(*session) bool) {
		for i := range len(s.blocks) + 1 {
			sessions := s.sessions
			if i < len(s.blocks) {
				sessions = s.blocks[i].read()
			}
			for j := range sessions {
				if !yield(&sessions[j]) {
					return
				}
			}
		}
	}
}

func cloneBlocks(blocks []sessionBlock) []sessionBlock {
	blocks = slices.Clone(blocks)
	for i := range blocks {
		blocks[i].thawed = slices.Clone(blocks[i].thawed)
	}
	return blocks
}
