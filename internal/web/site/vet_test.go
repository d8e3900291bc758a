package site

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/tier"
)

// A plain go vet skips the files for WebAssembly. With the page's own flags, vet and the page share the compiled packages.
func TestEnginesPassVet(t *testing.T) {
	tier.OnlyFull(t, "compiles the engines")
	vet := func(dir string, targets ...string) {
		_, err := goIn(dir, slices.Concat([]string{"vet", "-tags", builtInTags}, compilerFlags(), targets)...)
		require.NoError(t, err)
	}
	vet("../../../cmd/engines", "./...")

	// Naming the files leaves out the package's tests, which import much more than the engines do.
	files, err := goIn("../engine", "list", "-tags", builtInTags, "-f", `{{join .GoFiles " "}}`)
	require.NoError(t, err)
	vet("../engine", strings.Fields(files)...)
}
