//go:build amd64 || arm64

package kernel

import (
	"bytes"
	"io"
	"math/rand/v2"
	"runtime"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
)

func mailboxEnds(t *testing.T) (parent, child *mailboxEnd) {
	f, err := newMailboxFile()
	require.NoError(t, err)
	defer f.Close()
	open := func(mine, other uint32) *mailboxEnd {
		e, err := openMailbox(f.Fd(), mine, other)
		require.NoError(t, err)
		e.wait = func() bool { // sleep would keep the P that the other end may need
			runtime.Gosched()
			return true
		}
		return e
	}
	return open(parentsTurn, childsTurn), open(childsTurn, parentsTurn)
}

func TestMailboxCarriesMessagesOfAnySize(t *testing.T) {
	parent, child := mailboxEnds(t)
	defer parent.close()
	const room = len(mailbox{}.data)
	sizes := []int{1, room - 1, room, room + 1, 3 * room, 1}
	go func() {
		for _, size := range sizes {
			b := make([]byte, size)
			io.ReadFull(child, b)
			slices.Reverse(b)
			child.Write(b)
		}
	}()
	random := rand.NewChaCha8([32]byte{})
	for _, size := range sizes {
		request := make([]byte, size)
		random.Read(request)
		_, err := parent.Write(request)
		require.NoError(t, err)

		reply := make([]byte, size)
		_, err = io.ReadFull(parent, reply)
		require.NoError(t, err)
		slices.Reverse(reply)
		require.True(t, bytes.Equal(request, reply), "%d bytes", size)
	}
}

func TestClosedMailboxEndsTheChildsCalls(t *testing.T) {
	parent, child := mailboxEnds(t)
	defer child.close()
	parent.close()
	_, err := child.Read(make([]byte, 1))
	require.ErrorIs(t, err, io.EOF)
	_, err = child.Write([]byte("reply"))
	require.ErrorIs(t, err, io.ErrClosedPipe)
}
