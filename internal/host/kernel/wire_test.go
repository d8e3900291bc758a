package kernel

import (
	"bytes"
	"testing"
	"testing/quick"

	"github.com/stretchr/testify/require"

	"lightcone/internal/host/simfs"
)

func TestWireCarriesEveryFieldOfAChange(t *testing.T) {
	w := newWire(new(bytes.Buffer))
	var got reply
	carries := func(c simfs.Change) bool {
		c.Data = append(c.Data, 1) // an empty list arrives as nil
		require.NoError(t, w.sendReply(&reply{Changes: []simfs.Change{c}}))
		require.NoError(t, w.receiveReply(&got))
		require.Equal(t, []simfs.Change{c}, got.Changes)
		return true
	}
	require.NoError(t, quick.Check(carries, nil))
}

func TestReusedReplyLeavesEarlierPayloadsAlone(t *testing.T) {
	w := newWire(new(bytes.Buffer))
	first := reply{Packets: []packet{{Data: []byte("first")}}}
	first.Notes = []string{"note"}
	require.NoError(t, w.sendReply(&first))
	require.NoError(t, w.sendReply(&reply{Packets: []packet{{Data: []byte("later")}}}))

	var got reply
	require.NoError(t, w.receiveReply(&got))
	inFlight := got.Packets[0].Data
	require.NoError(t, w.receiveReply(&got))
	require.Equal(t, "first", string(inFlight))
	require.Equal(t, "later", string(got.Packets[0].Data))
	require.Empty(t, got.Notes)
}
