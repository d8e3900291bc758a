package experiments

import (
	"os"
	"path/filepath"
	"regexp"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments/scenario"
	"lightcone/internal/studies"
)

func TestCopiesKeepTheirStudy(t *testing.T) {
	nameLine := regexp.MustCompile(`(?m)^name: .*$`)
	for _, l := range listed {
		if l.with == nil {
			continue
		}
		dir := t.TempDir()
		renamed := nameLine.ReplaceAll([]byte(studies.Text(l.name)), []byte("name: mine"))
		require.NoError(t, os.WriteFile(filepath.Join(dir, scenario.Declared), renamed, 0o644))
		_, study, err := Catalog().Open(dir)
		require.NoError(t, err)
		require.NotNil(t, study, "%s has Go code, so its scenario needs the key study", l.name)
		require.Equal(t, l.name, study.Name())
	}
}
