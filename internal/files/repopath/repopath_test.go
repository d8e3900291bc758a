package repopath_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/files/repopath"
)

func TestTheRepositoryRootWinsOverAFolderWithTheSameName(t *testing.T) {
	root := t.TempDir()
	for _, dir := range []string{".git", "node", "sub/node"} {
		require.NoError(t, os.MkdirAll(filepath.Join(root, dir), 0o755))
	}
	t.Chdir(filepath.Join(root, "sub"))
	node := filepath.Join(root, "node")
	require.Equal(t, "//node", repopath.Of(node))
	require.Equal(t, node, repopath.Resolve("//node", "."))
}

func TestWithoutARepositoryTheRootIsTheWorkingDirectory(t *testing.T) {
	root, elsewhere := t.TempDir(), t.TempDir()
	t.Chdir(root)
	require.Equal(t, "//node", repopath.Of(filepath.Join(root, "node")))
	require.Equal(t, elsewhere, repopath.Of(elsewhere))
}

// repository returns the root of a new repository that has the folder node.
func repository(t *testing.T) string {
	root := t.TempDir()
	require.NoError(t, os.Mkdir(filepath.Join(root, ".git"), 0o755))
	require.NoError(t, os.Mkdir(filepath.Join(root, "node"), 0o755))
	return root
}

func TestANameLeadsBackFromAnyWorkingDirectory(t *testing.T) {
	root := repository(t)
	for _, dir := range []string{root, filepath.Dir(root), t.TempDir(), repository(t)} {
		t.Chdir(dir)
		for _, path := range []string{root, filepath.Join(root, "node")} {
			resolved := repopath.Resolve(repopath.Of(path), ".")
			require.Equal(t, path, filepath.Clean(resolved), "from %s", dir)
		}
	}
}

func TestANameMadeOutsideTheRepositoryWorksInAClone(t *testing.T) {
	root := repository(t)
	t.Chdir(t.TempDir())
	name := repopath.Of(filepath.Join(root, "node"))
	require.NoError(t, os.RemoveAll(root))
	clone := repository(t)
	require.Equal(t, filepath.Join(clone, "node"), repopath.Resolve(name, clone))
}
