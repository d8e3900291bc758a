//go:build browser

package site_test

import (
	"fmt"
	"os"
	"testing"

	"github.com/chromedp/chromedp/kb"
	"github.com/stretchr/testify/require"
)

// noWorkIsLost covers typed text, opened files and earlier runs.
func (s served) noWorkIsLost(t *testing.T) {
	t.Run("typed text is used or kept", s.typedText)
	t.Run("a table after a wrong file", s.tableAfterWrongFile)
	t.Run("Back after an edit", s.backAfterEdit)
	t.Run("N goes up and down", s.replicasAndBack)
	t.Run("files that are no scenarios", s.otherFiles)
}

// typeAtEnd types a line at the end of the editor, and returns the whole text.
func (r reader) typeAtEnd(line string) string {
	ask[bool](r.tab, `$('source-box').open = true, $('source').focus(), $('source').setSelectionRange(1e6, 1e6), true`)
	r.keys("#source", kb.Enter+line)
	ask[bool](r.tab, `scrollTo(0, 0), true`)
	return r.value("source")
}

// downloaded presses Download, and returns the first file.
func (p tab) downloaded() string {
	return ask[string](p, `await (async () => {
		const blobs = [], create = URL.createObjectURL;
		URL.createObjectURL = (blob) => (blobs.push(blob), create(blob));
		HTMLAnchorElement.prototype.click = () => {};
		await $('download').onclick();
		return blobs[0].text();
	})()`)
}

func (s served) typedText(t *testing.T) {
	r := s.openStill(t, "#watch=vector")
	typed := r.typeAtEnd("warm-up: 1ms")
	for _, c := range []struct {
		name  string
		press func()
	}{
		{"seed", func() { r.enter("#seed", "7") }},
		{"crash", func() { r.act("crash", 1) }},
		{"undo", func() { r.act("undo") }},
		{"link", func() { r.visit("#watch=quorum&seed=7") }},
		{"file", func() {
			r.choose("good.yaml", "# lightcone run good.yaml --seed 7\nprotocol: raft\nnodes: 3\nduration: 1s\n")
		}},
	} {
		before := r.digest()
		c.press()
		require.NotEqual(t, before, r.digest(), c.name)
		require.Equal(t, typed, r.value("source"), c.name)
		require.True(t, r.shows("unrun"), c.name)
		require.Contains(t, r.downloaded(), "run vector.yaml --seed 7\n"+typed, c.name)
	}

	const wrong = "protocol: raft\nnodes: many\n"
	r.choose("wrong.yaml", wrong)
	r.click("#notice button") // Go to line 2
	require.Equal(t, wrong, r.value("source"))
	r.click("#restore")
	require.Equal(t, typed, r.value("source"))
	r.click("#show-run-text")
	require.Contains(t, r.value("source"), "nodes: 3\nduration: 1s")
	r.screenshot("editor")
	r.noBarriers()
	r.click("#restore")

	r.click("#run")
	require.Equal(t, typed, ask[string](r.tab, `session.state.Source`))
	require.False(t, r.shows("unrun") || r.shows("restore"))
	r.act("crash", 1)
	require.Contains(t, r.value("source"), "kind: crash", "text that has been run follows the controls again")
	r.sameAsTheCommand()
}

func (s served) tableAfterWrongFile(t *testing.T) {
	read := func(name string) string {
		text, err := os.ReadFile("../../../experiments/tests/testdata/inputs/" + name)
		require.NoError(t, err)
		return string(text)
	}
	p := s.open(t, "#watch=vector")
	p.choose("own-regions.yaml", read("own-regions.yaml"))
	p.choose("my-regions.csv", read("my-regions.csv"))
	require.Empty(t, p.text("notice"))
	want := p.digest()
	for _, goesToLine := range []bool{false, true} {
		p.choose("wrong.yaml", "protocol: raft\nnodes: many\n")
		if goesToLine {
			p.click("#notice button")
		}
		runs := ask[int](p, `session.past.length`)
		p.choose("my-regions.csv", read("my-regions.csv"))
		require.Equal(t, []any{"", want, runs + 1}, []any{p.text("notice"), p.digest(), ask[int](p, `session.past.length`)})
	}
}

func (s served) backAfterEdit(t *testing.T) {
	r := s.openStill(t, "#start")
	r.visit("#watch=vector")
	var digests []string
	for nodes := 2; nodes <= 3; nodes++ {
		digests = append(digests, r.digest())
		r.paste(fmt.Sprintf("{protocol: lamport, nodes: %d, duration: 50ms}", nodes))
		r.idle()
	}
	r.click("#source-box summary")
	r.click("#run") // without an edit
	for i := len(digests) - 1; i >= 0; i-- {
		ask[bool](r.tab, `await new Promise((done) => { addEventListener('hashchange', () => done(true)); history.back(); })`)
		r.idle()
		require.Equal(t, digests[i], r.digest())
		require.False(t, r.shows("start"))
	}
}

func (s served) replicasAndBack(t *testing.T) {
	r := s.openStill(t, "#watch=quorum")
	setN := func(n string) int {
		ask[bool](r.tab, `[$('quorums').querySelector('input')].map((e) => (e.value = %q, e.onchange(), true))[0]`, n)
		r.idle()
		return ask[int](r.tab, `session.runs[0].Reading.Servers`)
	}
	original := r.digest()
	require.Equal(t, []int{5, 4, 3}, []int{setN("5"), setN("4"), setN("3")})
	require.Equal(t, original, r.digest())

	setN("5")
	r.act("crash", 3)
	require.Equal(t, 4, setN("3"), "a fault names n3")

	r.visit("#watch=quorum&set=nodes=5")
	require.Equal(t, []int{6, 5}, []int{setN("6"), setN("3")}, "the scenario's own servers stay")
}

func (s served) otherFiles(t *testing.T) {
	p, dir := s.open(t, "#watch=vector"), t.TempDir()
	lightcone(t, "run", "vector", "--out", dir)
	repro, err := os.ReadFile(dir + "/repro.json")
	require.NoError(t, err)
	p.choose("repro.json", string(repro[:len(repro)/2]))
	require.Contains(t, p.text("notice"), "got a file that is cut short")
	p.choose("report.html", "<!doctype html>\n<pre>protocol: raft</pre>")
	require.Contains(t, p.text("notice"), "report.html: got a web page")

	const works = "{protocol: raft, nodes: 3, duration: 1s, availability: {works: %q}}"
	for diagram, want := range map[string]string{
		"series(web1, n0)":      `got "web1", want one of the nodes n0 to n2`,
		"series(web1, web2)":    `got "web1", want one of the nodes n0 to n2`,
		"a = series(n0, n7)\na": `got "n7" in line 1 of the diagram, want one of the nodes n0 to n2`,
		"series(n0=0.5, n1)":    "got a value for n0, want only its name",
		"n0=0.5":                "got a value for n0, want only its name",
	} {
		p.paste(fmt.Sprintf(works, diagram))
		p.idle()
		require.Contains(t, p.text("notice"), want)
	}
}
