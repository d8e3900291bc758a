package check

import (
	"bytes"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/draw/svg/hostile"
)

func TestDiagramKeepsHostileNamesAsText(t *testing.T) {
	put := Operation{Op: Op{Kind: Put, Key: hostile.Name, Value: hostile.Name}, Outcome: OK, Invoke: 10, Return: 20}
	w := &Witness{Ops: History{put}, Story: []string{hostile.Name}, Hosts: []string{hostile.Name}}
	var out bytes.Buffer
	require.NoError(t, w.WriteSVG(&out))
	require.NoError(t, hostile.Check(out.Bytes()))
}
