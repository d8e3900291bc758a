package harness

import (
	"os"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestCasesOfARenamedTestAreNotIgnored(t *testing.T) {
	MovePackage(t, t.TempDir())
	for _, test := range []string{"TestOld", "TestNew/part"} {
		_, err := Kept{Test: test, Seed: 1}.Keep()
		require.NoError(t, err)
	}
	require.NoError(t, RequireOwner("TestNew", "TestOld"), "without the source, nothing is known")
	require.Empty(t, orphans("TestNew"))

	require.NoError(t, os.WriteFile("a_test.go", []byte("package a\n\n// func TestOld(\nfunc TestNew(t *testing.T) {}\n"), 0o600))
	require.ErrorContains(t, RequireOwner("TestNew", "TestOld/part"), "written for TestOld/part")
	require.NoError(t, RequireOwner("TestNew", "TestNew/other"))
	require.Len(t, orphans("TestNew"), 1)
	require.Contains(t, orphans("TestNew")[0], "the package has no TestOld")

	require.NoError(t, Kept{Test: "TestNew", Seed: 1}.Write("testdata/kept/TestOld-seed-1.json"))
	require.Contains(t, orphans("TestNew")[0], "does not begin with TestNew-seed-")
}
