package programs

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestSavedScenarioNamesItsFolder(t *testing.T) {
	for before, after := range map[string]string{
		"db: {package: ./db} # why":        `db: {dir: "//e2e", package: ./db} # why`,
		`db: {"package": ./db}`:            `db: {dir: "//e2e", "package": ./db}`,
		"db:\n    # why\n    package: .":   "db:\n    # why\n    dir: \"//e2e\"\n    package: .",
		"db: {args: [é], dir: ..}":         `db: {args: [é], dir: "//e2e"}`,
		"db:\n    dir: '..'\n    nodes: 3": "db:\n    dir: \"//e2e\"\n    nodes: 3",
		"other: {package: .}":              "other: {package: .}",
	} {
		const head = "programs:\n  "
		require.Equal(t, head+after+"\n", withDir(head+before+"\n", "db", "//e2e"))
	}
}
