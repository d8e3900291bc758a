package course

import (
	"maps"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/release"
)

// notebooks/test_own_labs.py checks the grades of such a lab.
func TestCourseOfAnEarlierVersionKeepsItsHunts(t *testing.T) {
	lab := Labs{
		"ids/a_test.go": `package ids_test

import st "lightcone/sim/simtest"

func TestA(t *T) { st.Hunt(t, config(), st.HuntOptions{}); st.Run(t, config(), o); st.Hunt(t, config(), o) }
`,
		"ids/b_test.go":        "package ids_test\n\nimport \"lightcone/sim/simtest\"\n\nfunc TestB(t *T) { simtest.Hunt(t, c, o) }\n",
		"dot/a_test.go":        "package dot_test\n\nimport . \"lightcone/sim/simtest\"\n\nfunc TestA(t *T) { Hunt(t, c, o) }\n",
		"ids/ids.go":           "package ids\n\nfunc f() { other.Hunt(1, 2, 3) }\n",
		"solutions/ids/ids.go": "package ids\n",
	}
	require.Equal(t, lab, lab.KeepingHunts())
	current := lab.With(Labs{defaultsFile: release.Version + "\n"})
	require.Equal(t, current, current.KeepingHunts())

	for _, version := range []string{"0.9.0", "0.12.0"} {
		earlier := lab.With(Labs{defaultsFile: version + "\n"})
		before := maps.Clone(earlier)
		kept := earlier.KeepingHunts()
		require.Equal(t, before, earlier)
		require.Contains(t, kept["ids/a_test.go"],
			"st.Hunt(withFormerVerdicts(withFormerDefaults(t, config(), st.HuntOptions{}))); st.Run(withFormerVerdicts(t, config(), o)); "+
				"st.Hunt(withFormerVerdicts(withFormerDefaults(t, config(), o)))")
		require.Contains(t, kept["ids/a_test.go"], "func withFormerDefaults[")
		require.Equal(t, strings.Replace(lab["ids/b_test.go"], "t, c, o", "withFormerVerdicts(withFormerDefaults(t, c, o))", 1), kept["ids/b_test.go"])
		require.Contains(t, kept["dot/a_test.go"], "Hunt(withFormerVerdicts(withFormerDefaults(t, c, o)))")
		require.Contains(t, kept["dot/a_test.go"], `package dot_test; import verdictsim "lightcone/sim"; import (formersim "lightcone/sim";`)
		require.Equal(t, lab["ids/ids.go"], kept["ids/ids.go"])
		require.Equal(t, kept, kept.KeepingHunts(), "a course may be packed again")
	}
}
