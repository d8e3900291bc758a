package live

import (
	"bytes"
	"encoding/gob"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
)

// A program registers a name only once. So the versions of a type have names of equal length, which a test swaps in the file.
type (
	Version0 struct{ Term, Token int }
	Renamed0 struct{ Term, Fence int }
	Shorter0 struct{ Term int }
	Greater0 struct{ Term, Added, Token int }
	Dropped0 struct {
		Term  int
		Token int `live:"-"`
	}
)

func init() { Register(Version0{}, Renamed0{}, Shorter0{}, Greater0{}, Dropped0{}) }

func gobContent(t testing.TB, c commit) []byte {
	var content bytes.Buffer
	require.NoError(t, gob.NewEncoder(&content).Encode(c))
	return content.Bytes()
}

// withOldState returns a node whose file has Version0{3, 41} under the name of a later version.
func withOldState(t *testing.T, format, name string) (_ Config, file []byte) {
	c := commit{Owner: `n0 of the cluster "test"`, Writes: []write{{"state", Version0{3, 41}}}}
	content := gobContent(t, c)
	if format == formatLine {
		frame, err := newEncoder(maxMessage).append(nil, c)
		require.NoError(t, err)
		content = frame[headerSize : len(frame)-1]
	}
	file = appendFrame([]byte(format), bytes.ReplaceAll(content, []byte("Version0"), []byte(name)))
	file = append(file, make([]byte, int(fileSize(int64(len(file))))-len(file))...)

	cfg, _ := onLoopback(t, 1)
	cfg.FirstStart = false
	require.NoError(t, makeDir(cfg.Dir))
	require.NoError(t, os.WriteFile(filepath.Join(cfg.Dir, stateFile), file, 0o600))
	return cfg, file
}

func TestAFileWithAnUnknownFieldIsRefusedAndKept(t *testing.T) {
	for _, format := range []string{gobLine, formatLine} {
		for name, want := range map[string]string{
			"Renamed0": "live.Renamed0.Token: the data has this field",
			"Shorter0": "live.Shorter0.Token: the data has this field",
			"Unknown0": `"Unknown0"`,
		} {
			cfg, before := withOldState(t, format, name)
			require.ErrorContains(t, runOnce(cfg, func(*sim.Env) { t.Error("the node has started") }), want)
			after, err := os.ReadFile(filepath.Join(cfg.Dir, stateFile))
			require.NoError(t, err)
			require.True(t, bytes.Equal(before, after))
		}
	}
}

func TestAFieldCanBeAddedOrRemoved(t *testing.T) {
	for _, format := range []string{gobLine, formatLine} {
		cfg, _ := withOldState(t, format, "Greater0")
		require.NoError(t, runOnce(cfg, func(*sim.Env) {}))
		require.Equal(t, Greater0{Term: 3, Token: 41}, storedIn(t, cfg.Dir)["state"])

		// After one start with the tag, the file no longer has the field.
		cfg, _ = withOldState(t, format, "Dropped0")
		require.NoError(t, runOnce(cfg, func(*sim.Env) {}))
		require.Equal(t, Dropped0{Term: 3}, storedIn(t, cfg.Dir)["state"])
		file, err := os.ReadFile(filepath.Join(cfg.Dir, stateFile))
		require.NoError(t, err)
		require.False(t, bytes.Contains(file, []byte("Token")))
	}
}
