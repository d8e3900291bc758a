package course

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestLaterPackCannotChangeAnEarlierLab(t *testing.T) {
	packed := Labs{"20-a.ipynb": "{}", "checks/lab20.py": `lc.measured("ring")`, "scenarios/ring.yaml": "old", "scenarios/spare.yaml": "old"}
	later := Labs{"21-b.ipynb": "{}", "checks/lab21.py": "", "scenarios/spare.yaml": "new"}
	require.NoError(t, packed.Disturbed(later))

	later["scenarios/ring.yaml"] = "new"
	require.ErrorContains(t, packed.Disturbed(later), "scenarios/ring.yaml differs from the file that lab 20 of the course uses")

	later["20-a.ipynb"] = "{}"
	later["checks/lab20.py"] = ""
	require.NoError(t, packed.Disturbed(later))
}
