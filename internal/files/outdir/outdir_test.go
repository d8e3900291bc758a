package outdir

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestSimilarNamesGetDifferentFiles(t *testing.T) {
	long := strings.Repeat("x", 300)
	owners := map[string]string{}
	for _, name := range []string{"TestA", "TestA/", "TestA/b", "TestA-b", "TestA/<", "TestA/>", "Test読", "Test書", long, long + "y"} {
		file := Name(name)
		require.NotContains(t, owners, file, name)
		require.Regexp(t, `^[\w-]{1,200}$`, file)
		owners[file] = name
	}
	require.Equal(t, "TestA", Name("TestA"))
	require.NotEqual(t, For("/orders/store"), For("/billing/store"))
}
