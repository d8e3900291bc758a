package reliability_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/models/reliability"
)

// ccfGroup returns the XML for a common-cause group with members name1 to nameN, each of which fails with probability
// 0.1.
func ccfGroup(name, model string, n int, factors ...string) string {
	text := fmt.Sprintf(`<define-CCF-group name=%q model=%q><members>`, name, model)
	for i := range n {
		text += fmt.Sprintf(`<basic-event name="%s%d"/>`, name, i+1)
	}
	text += `</members><distribution><float value="0.1"/></distribution><factors>`
	for _, f := range factors {
		if level, value, ok := strings.Cut(f, ":"); ok {
			text += fmt.Sprintf(`<factor level=%q><float value=%q/></factor>`, level, value)
		} else {
			text += fmt.Sprintf(`<factor><float value=%q/></factor>`, f)
		}
	}
	return text + "</factors></define-CCF-group>"
}

func topProbability(t *testing.T, top string, files ...reliability.TreeFile) float64 {
	t.Helper()
	tree, err := reliability.ParseTree(files, reliability.TreeOptions{Top: top})
	require.NoError(t, err)
	again, err := reliability.Parse(tree.String())
	require.NoError(t, err, tree.String())
	r, err := again.Evaluate()
	require.NoError(t, err)
	return r.Unavailability
}

func mef(name, content string) reliability.TreeFile {
	return reliability.TreeFile{Name: name, Text: "<opsa-mef>" + content + "</opsa-mef>"}
}

// The system has three trains, each with a pump and a valve. The expected values come from SCRAM
// (tests/bench_core_tests.cc, b85b7894).
func TestCommonCauseGroupsAgreeWithSCRAM(t *testing.T) {
	gate := `<define-gate name="top"><and>`
	for i := 1; i <= 3; i++ {
		gate += fmt.Sprintf(`<or><event name="pump%d"/><event name="valve%[1]d"/></or>`, i)
	}
	gate += "</and></define-gate>"
	for _, c := range []struct {
		model   string
		factors []string
		want    float64
	}{
		{"beta-factor", []string{"3:0.2"}, 0.04308},
		{"MGL", []string{"3:0.1", "2:0.2"}, 0.01630},
		{"MGL", []string{"0.2", "0.1"}, 0.01630},
		{"alpha-factor", []string{"0.7", "0.2", "0.1"}, 0.05298},
		{"phi-factor", []string{"0.7", "0.2", "0.1"}, 0.04104},
	} {
		text := gate + ccfGroup("pump", c.model, 3, c.factors...) + ccfGroup("valve", c.model, 3, c.factors...)
		require.InDelta(t, c.want, topProbability(t, "", mef("a.xml", text)), 1e-5, c.model)
	}
}

const bothFail = `<define-gate name="top"><and><event name="p1"/><event name="p2"/></and></define-gate>`

func TestCommonCauseGroupsAgreeWithClosedForms(t *testing.T) {
	require.InEpsilon(t, .02+.98*.08*.08, topProbability(t, "", mef("a.xml", bothFail+ccfGroup("p", "beta-factor", 60, "0.2"))), 1e-12)
	// With beta alone, MGL fails pairs but never all three: each pair has probability 0.1 * 0.2 / 2.
	other := 1 - .92*.99
	require.InEpsilon(t, .01+.99*other*other, topProbability(t, "", mef("a.xml", bothFail+ccfGroup("p", "MGL", 3, "0.2"))), 1e-12)
}

func TestTreeErrorsNameTheFix(t *testing.T) {
	const x = `<define-basic-event name="x"><float value="0.1"/></define-basic-event>`
	twins := x + `<define-fault-tree name="a"><define-gate name="top"><event name="x"/></define-gate></define-fault-tree>
		<define-fault-tree name="b"><define-gate name="top"><not><event name="x"/></not></define-gate></define-fault-tree>`
	for text, want := range map[string]string{
		bothFail + ccfGroup("p", "gamma", 2, "0.2"):             "want beta-factor, MGL",
		bothFail + ccfGroup("p", "MGL", 1, "0.2"):               "want at least 2",
		bothFail + ccfGroup("p", "MGL", 2):                      "without a factor for level 2",
		bothFail + ccfGroup("p", "MGL", 3, "3:0.2"):             "without a factor for level 2",
		bothFail + ccfGroup("p", "MGL", 2, "0.2", "0.1"):        "factor for level 3",
		bothFail + ccfGroup("p", "MGL", 2, "1.2"):               "a factor of 1.2",
		bothFail + ccfGroup("p", "phi-factor", 2, "0.2", "0.1"): "sum to 0.3",
		bothFail + ccfGroup("p", "MGL", 60, "0.2", "0.1"):       "use fewer members",
		bothFail + ccfGroup("p", "MGL", 2, "0.2") + `<define-basic-event name="p1"><float value="0.3"/></define-basic-event>`:   "that of its group",
		x + `<define-gate name="g"><cardinality min="2" max="1"><event name="x"/><event name="x"/></cardinality></define-gate>`: "min at most max",
		twins: "(a.top, b.top)",
		twins + `<define-component name="c"><define-gate name="g"><or><gate name="top"/><gate name="a.top"/><gate name="b.top"/></or></define-gate></define-component>`: "a.top or b.top",
		`<include href="a.xml"/>`:      "no cycle",
		`<include href="b.xml"/>`:      "a readable file",
		`<include href="file:b.xml"/>`: "URLs and absolute paths are not read",
		`<include href="/b.xml"/>`:     "URLs and absolute paths are not read",
	} {
		_, err := reliability.ParseTree([]reliability.TreeFile{mef("a.xml", text)}, reliability.TreeOptions{})
		require.ErrorContains(t, err, want, text)
	}
	require.InEpsilon(t, .9, topProbability(t, "b.top", mef("a.xml", twins)), 1e-12)
}

func TestTreeIncludes(t *testing.T) {
	data := mef("d/data.xml", `<model-data><define-basic-event name="p1"><float value="0.1"/></define-basic-event><define-basic-event name="p2"><float value="0.2"/></define-basic-event></model-data>`)
	for _, include := range []string{
		`<include href="d/data.xml"/>`, `<include file="d/data.xml"/>`, `<include href="d/data.xml"/><include href="./d/data.xml"/>`,
		`<define-fault-tree name="t"><include href="d/data.xml" xpointer="xpointer(/opsa-mef/model-data/*)"/></define-fault-tree>`,
		`<include href="none.xml"><fallback><include href="d/data.xml"/></fallback></include>`,
	} {
		require.InEpsilon(t, .02, topProbability(t, "", data, mef("a.xml", bothFail+include)), 1e-12, include)
	}
	var doubling []reliability.TreeFile
	for i := range 30 {
		doubling = append(doubling, mef(fmt.Sprint(i), strings.Repeat(fmt.Sprintf(`<include href="%d"/>`, i+1), 2)))
	}
	_, err := reliability.ParseTree(append(doubling, mef("30", strings.Repeat("<label/>", 1000))), reliability.TreeOptions{})
	require.ErrorContains(t, err, "more included elements")
}
