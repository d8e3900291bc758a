package kv

import (
	"testing"

	"github.com/stretchr/testify/require"
)

// storeWithSessions returns a store whose sessions have the numbers 1 to n.
func storeWithSessions(n int) *Store {
	s := NewStore(0)
	for i := range n {
		s.Apply(Command{Register: true, Client: 1, Request: uint64(i)})
	}
	return s
}

func TestCloneCopiesOnlySessionsInUse(t *testing.T) {
	s := storeWithSessions(20 * blockSize)
	for number := range uint64(20 * blockSize) {
		s.Apply(Command{Token: Token{Session: number + 1, Serial: 1}, Op: Op{Kind: Get}})
	}
	for serial := range uint64(freezeEvery) {
		s.Apply(Command{Token: Token{Session: 1, Serial: serial + 2}, Op: Op{Kind: Get}})
	}
	c := s.Clone()
	copied := len(c.sessions)
	for _, b := range c.blocks {
		copied += len(b.thawed)
	}
	require.Equal(t, 20*blockSize, c.Sessions())
	require.LessOrEqual(t, copied, 2*blockSize, "the newest sessions, and the block of session 1")
}

func TestCloneIsIndependentInEveryBlock(t *testing.T) {
	const n = 3*blockSize + 1
	s := storeWithSessions(n)
	for serial := uint64(1); serial <= 2; serial++ { // the first clone has frozen blocks, and the second has thawed ones
		c := s.Clone()
		encoded := c.Encode()
		for number := uint64(1); number <= n; number++ {
			token := Token{Session: number, Serial: serial}
			require.Equal(t, OK, s.Apply(Command{Token: token, Op: Op{Kind: Get}}).Status)
			_, isInStore := s.Answer(token)
			_, isInClone := c.Answer(token)
			require.True(t, isInStore)
			require.False(t, isInClone)
		}
		require.Equal(t, encoded, c.Encode())
	}
}

func TestBlocksCountInHashAndEncoding(t *testing.T) {
	s := storeWithSessions(3*blockSize + 1)
	decoded, err := Decode(s.Encode()) // it has no blocks until its next registration
	require.NoError(t, err)
	require.Equal(t, decoded.Size(), s.Size())
	require.Equal(t, decoded.CloneWithoutSessions().Hash(), s.CloneWithoutSessions().Hash())

	s.HashLazily()
	next := Command{Register: true, Client: 2}
	require.Equal(t, decoded.Apply(next), s.Apply(next))
	require.Equal(t, decoded.Hash(), s.Hash())
	require.Equal(t, decoded.Encode(), s.Encode())
}
