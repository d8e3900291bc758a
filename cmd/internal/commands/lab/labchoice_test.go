package lab

import (
	"os"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/exercise/course"
)

func TestFolderOfHandInsIsNotTakenForTheirLab(t *testing.T) {
	t.Chdir(t.TempDir())
	require.NoError(t, os.MkdirAll("flood/ada", 0o755))
	require.NoError(t, os.WriteFile("flood/ada/go.mod", []byte("module flood\n"), 0o644))
	packed := course.Labs{"solutions/flood/flood.go": "package flood\n"}

	choice, err := chooseLabs([]string{"flood"}, packed)
	require.NoError(t, err)
	require.Equal(t, []string{"flood"}, choice.names)
	require.Empty(t, choice.folders)
}
