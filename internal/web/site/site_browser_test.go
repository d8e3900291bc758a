//go:build browser

package site_test

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/chromedp/chromedp/kb"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"lightcone/experiments"
	"lightcone/experiments/scenario"
	"lightcone/internal/testkit/browsertest"
	"lightcone/sim"
)

const welcome = "#name=five-servers"

func TestBrowser(t *testing.T) {
	s := serve(t, browsertest.Chromium)
	t.Run("size and speed", s.sizeAndSpeed)
	t.Run("a crash by click, and its link", s.crash)
	t.Run("the printed command serves it", s.byPrintedCommand)
	t.Run("a delayed message", s.delayedMessage)
	t.Run("asynchrony, a partition and drift in six actions", s.sixActions)
	t.Run("each position of the conditions", s.conditions)
	t.Run("a low window", s.lowWindow)
	t.Run("errors appear at their field", s.fieldErrors)
	t.Run("the run plays from the cause", s.replay)
	t.Run("starters and cards", s.starters)
	t.Run("watching", s.watching)
	t.Run("causes", s.causes)
	t.Run("the first view", s.firstView)
	t.Run("generals", s.generals)
	t.Run("truth", s.truth)
	t.Run("agreement", s.agreement)
	t.Run("only what happened", s.onlyWhatHappened)
	t.Run("no work is lost", s.noWorkIsLost)
	t.Run("another protocol", s.otherProtocol)
	t.Run("a violation in the words of its tour", s.tourViolation)
	t.Run("the keyboard alone", s.keyboard)
	t.Run("an uncommitted entry is overwritten", s.overwritten)
	t.Run("a refused vote differs from a granted one", s.refusedVote)
	t.Run("terms and roles have different hues", s.termHues)
	t.Run("the ring follows the identifiers", s.chordRing)
	t.Run("nodes are grouped by site", s.sites)
	t.Run("services open on the system", s.system)
	t.Run("links and repros of a released version", s.released)
	t.Run("on a phone in the dark", s.phone)
	t.Run("in a hurry", s.hurry)
	t.Run("files", s.files)
	t.Run("files of metrics", s.metrics)
	t.Run("without one fault", s.withoutAFault)
	t.Run("a hunt", s.hunt)
	t.Run("a stopped hunt, and its repro", s.minimized)
	t.Run("a tour", s.tour)
	t.Run("every Try of every tour", s.tries)
	t.Run("mistakes in a layout are noticed", s.plantedLayouts)
	t.Run("the start page shows a run", s.cover)
	t.Run("first screens", s.firstScreens)
	t.Run("a new step hides the last run", s.newStep)
	t.Run("a first run takes one simulation", s.firstRunSpeed)
	t.Run("where two runs diverge", s.divergence)
	t.Run("every protocol", s.everyProtocol)
	t.Run("what goes wrong", s.wrong)
}

// TestFirefox repeats the tests of the tours and of links.
func TestFirefox(t *testing.T) {
	serve(t, browsertest.Firefox).toursAndLinks(t)
}

func (s served) toursAndLinks(t *testing.T) {
	t.Run("a crash by click, and its link", s.crash)
	t.Run("links and repros of a released version", s.released)
	t.Run("what goes wrong", s.wrong)
	t.Run("a tour", s.tour)
	t.Run("a delayed message", s.delayedMessage)
	t.Run("a violation in the words of its tour", s.tourViolation)
	t.Run("a new step hides the last run", s.newStep)
	t.Run("the start page shows a run", s.cover)
	t.Run("every Try of every tour", s.tries)
}

// A visit loads one engine and at most all the other files. The limit holds even if the web server does not compress them.
// Timings are logged but not checked.
func (s served) sizeAndSpeed(t *testing.T) {
	p := s.open(t, welcome)
	t.Logf("ready after %.0f ms (target 3000), of which the first run took %.0f ms (target 1000)",
		ask[float64](p, `performance.getEntriesByName('ready')[0].startTime`), ask[float64](p, `session.runs[0].took`))
	files, err := os.ReadDir(s.dir)
	require.NoError(t, err)
	engines, rest := map[string]int64{}, int64(0)
	for _, f := range files {
		info, err := f.Info()
		require.NoError(t, err)
		if name, ok := strings.CutSuffix(f.Name(), ".wasm.gz"); ok {
			engines[name] = info.Size()
		} else {
			rest += info.Size()
		}
	}
	t.Logf("%d bytes, and one engine of %v", rest, engines)
	require.NotEmpty(t, engines)
	for name, size := range engines {
		require.LessOrEqual(t, rest+size, int64(8_000_000), name)
	}
}

func (s served) crash(t *testing.T) {
	p := s.open(t, "#name=raft-wan&seed=7")
	before := p.digest()
	require.Equal(t, digestOfTheCommand(t, "raft-wan", "7"), before)
	at := ask[[2]float64](p, `[$('stage-0').getBoundingClientRect()].map((b) => [b.left + b.width / 2, b.top + 60])[0]`)
	p.clickAt(at[0], at[1])
	p.click("#crash")
	require.Contains(t, p.value("source"), "{kind: crash, nodes: [0], at: ")
	require.Contains(t, p.text("node-0"), "down")
	require.NotEqual(t, before, p.digest())
	p.sameAsTheCommand()
	p.noBarriers()
	p.click("#share")
	p.await(`$('notice').querySelector('input')`)
	link, want := ask[string](p, `$('notice').querySelector('input').value`), []string{p.digest(), p.text("clock"), ""}
	p.click("#undo")
	require.Equal(t, before, p.digest())
	other := s.open(t, strings.TrimPrefix(link, s.url))
	require.Equal(t, want, []string{other.digest(), other.text("clock"), other.text("notice")})
}

func (s served) keyboard(t *testing.T) {
	p := s.open(t, "")
	p.keys("#scenario", kb.ArrowDown)
	require.Contains(t, p.text("about"), "Five servers")
	seen := map[string]bool{p.digest(): true}
	does := func(selector, keys string) {
		t.Helper()
		p.keys(selector, keys)
		require.False(t, seen[p.digest()], "%s changes nothing: %s %s", selector, p.text("sentence"), p.text("notice"))
		seen[p.digest()] = true
	}
	does("#seed", "4"+kb.Enter)
	for ask[bool](p, `$('lose').ariaDisabled === 'true'`) {
		p.keys("#step", kb.Enter)
	}
	does("#lose", kb.Enter)
	for _, act := range []string{"#pause", "#pause", "#move", "#crash", "#crash", "#cut"} {
		p.keys("#node-1", " ")
		does(act, kb.Enter)
	}
	does("#heal", kb.Enter)
	p.keys("#node-0", " ")
	p.keys("#node-1", " ")
	does("#link", kb.Enter)
	p.keys("#settings-box summary", kb.Enter)
	does("#set-nodes", "7"+kb.Enter)
	does("#faults button", kb.Enter)
	p.sameAsTheCommand()
	p.keys("#time", kb.Home)
	p.keys("#play", kb.Enter)
	p.await(`session.now > 0`)
	p.keys("#compare-box summary", kb.Enter)
	p.keys("#compare-value", "9"+kb.Enter)
	require.Equal(t, "nodes = 9: pass", p.text("caption-1"))
	p.keys("#share", kb.Enter)
	p.await(`$('notice').querySelector('input')?.value.includes('compare=nodes')`)
	ask[bool](p, `document.querySelectorAll('details').forEach((d) => { d.open = true; }), true`)
	p.noBarriers()
}

func (s served) phone(t *testing.T) {
	p := s.open(t, welcome)
	p.resize(360, 740)
	require.NoError(t, p.page.Prefer("prefers-color-scheme", "dark"))
	old := p.crowned()[0]
	p.click(old)
	p.click("#cut")
	require.Len(t, p.crowned(), 2)
	p.click("#heal")
	require.Len(t, p.crowned(), 1)
	require.NotContains(t, p.crowned(), old)
	ask[bool](p, `document.querySelectorAll('details').forEach((d) => { d.open = true; }), true`)
	require.Equal(t, []int{360, 360}, ask[[]int](p, `[document.documentElement.scrollWidth, frames[0].document.getElementById('stage').clientWidth]`))
	p.noBarriers()
}

func (s served) hurry(t *testing.T) {
	p := s.open(t, "#name=two-phase-commit&at=24000000") // the scenario has no duration, and n1 would retry forever
	before := p.value("source")
	ask[bool](p, `['node-1', 'cut', 'move', 'move'].forEach((id) => $(id).click()), true`)
	p.idle()
	require.Equal(t, []int{1, 1}, []int{strings.Count(p.value("source"), "kind: partition"), strings.Count(p.value("source"), "kind: clock-step")})
	p.click("#heal")
	require.Equal(t, "pass", p.text("verdict"), "%s\n%s", p.text("sentence"), p.value("source"))
	ask[bool](p, `$('undo').click(), $('undo').click(), true`)
	p.idle()
	require.Equal(t, before, p.value("source"))
}

func (s served) files(t *testing.T) {
	p, dir := s.open(t, welcome), filepath.Join(t.TempDir(), "out")
	const source, table = "protocol: raft\nnodes: 3\nduration: 3s\nfaults: [{kind: crash, trace: log.csv}]\n", "node,from,to\n0,1s,2s\n"
	wide := func(text string) string { return "\xff\xfe" + strings.Join(strings.Split(text, ""), "\x00") + "\x00" }
	p.choose("mine.yaml", wide("# lightcone run mine.yaml --seed 4\r\n"+source))
	require.Contains(t, p.text("notice"), "no such file")
	p.choose("log.csv", "n\xe9")
	require.Contains(t, p.text("notice"), `got "né", want the header`, "a table may be in Windows-1252")
	p.choose("log.csv", wide(table))
	t.Chdir(filepath.Dir(dir))
	require.NoError(t, errors.Join(os.WriteFile("mine.yaml", []byte(source), 0o644), os.WriteFile("log.csv", []byte(table), 0o644)))
	require.Equal(t, digestOfTheCommand(t, "mine.yaml", "4"), p.digest(), p.text("notice"))

	lightcone(t, "run", "mine.yaml", "--seed", "9", "--set", "nodes=5", "--out", dir)
	repro, err := os.ReadFile(filepath.Join(dir, "repro.json"))
	require.NoError(t, err)
	p.choose("repro.json", string(repro))
	require.Contains(t, string(repro), p.digest(), p.text("notice"))
	p.choose("repro.json", strings.Replace(string(repro), "protocol:", "protokol:", 1))
	ask[bool](p, `$('notice').querySelector('button').click(), true`) // it opens the file's text
	p.paste(strings.Replace(p.value("source"), "protokol:", "protocol:", 1))
	p.idle()
	require.Empty(t, p.text("notice"))
	require.Contains(t, string(repro), p.digest(), "mended, it keeps its overrides")
	p.choose("repro.json", strings.Replace(string(repro), `"drop": []`, `"drop": ["n0->n1#1", "n1->n0#1", "n0->n2#1", "n0->n3#1", "n0->n4#1"]`, 1))
	require.Contains(t, p.text("notice"), "those of the file, but they run differently")
	p.choose("repro.json", strings.Replace(string(repro), `"without": []`, `"without": ["1s crash n0"]`, 1))
	require.Contains(t, p.text("notice"), "those of the file, but they run differently")
}

func (s served) metrics(t *testing.T) {
	const histogram = "x_seconds_bucket{le=\"0.01\"} 9\nx_seconds_bucket{le=\"+Inf\"} 10\n"
	const source = `services:
  web: {time: {prometheus: a.txt}, calls: [api]}
  api: {time: {prometheus: b.prom}, calls: [db]}
  db: {time: {prometheus: c.om}}
clients: {workload: {loop: open, rate: 10/s}}
duration: 3s
`
	p, names := s.open(t, welcome), []string{"a.txt", "b.prom", "c.om"}
	p.choose("mine.yaml", source)
	for _, name := range names {
		require.Contains(t, strings.Split(ask[string](p, `$('open').accept`), ","), filepath.Ext(name))
		require.Contains(t, p.text("notice"), name)
		p.choose(name, histogram)
	}
	require.Empty(t, p.text("notice"))

	// Save the downloads, and run them with the command.
	saved := ask[map[string]string](p, `await (async () => {
		const files = [], blobs = [], create = URL.createObjectURL;
		URL.createObjectURL = (blob) => (blobs.push(blob), create(blob));
		HTMLAnchorElement.prototype.click = function () { files.push(this.download); };
		await $('download').onclick();
		return Object.fromEntries(await Promise.all(files.map(async (name, i) => [name, await blobs[i].text()])));
	})()`)
	t.Chdir(t.TempDir())
	for name, text := range saved {
		require.NoError(t, os.WriteFile(name, []byte(text), 0o644))
	}
	require.Len(t, saved, 1+len(names))
	require.Equal(t, digestOfTheCommand(t, "mine.yaml", "1"), p.digest())
}

func (s served) withoutAFault(t *testing.T) {
	p := s.open(t, welcome+"&compare=faults[1]=null&set=faults=[{kind: crash, node: 0, at: 1s}, {kind: crash, node: 1, at: 2s}, {kind: crash, node: 2, at: 9s}]")
	p.click("#settings-box summary")
	p.click("#faults button")
	require.Contains(t, p.text("caption-0"), "faults[0] = {kind: crash, node: 1,")
	p.click("#faults button")
	require.True(t, ask[bool](p, `$('second').hidden`))
	p.click("#undo")
	require.Contains(t, p.text("caption-1"), "faults[0] = none")
}

func (s served) hunt(t *testing.T) {
	p := s.open(t, "#name=raft-hunt")
	p.keys("#hunt-box summary", kb.Enter)
	p.keys("#seeds", "9999"+kb.Enter)
	p.await(`$('hunted').value > 0`)
	before := p.digest()
	p.keys("#seed", "2"+kb.Enter)
	require.NotEqual(t, before, p.digest(), "the page runs another seed meanwhile")
	require.Equal(t, "Stop", p.text("hunt-go"))
	p.keys("#hunt-go", kb.Enter)
	require.Equal(t, "Stopped.", p.text("hunt-says"))

	p.await(`$('bug').length > 1`)
	for p.value("bug") != "local-reads" {
		p.keys("#bug", kb.ArrowDown)
	}
	p.keys("#seeds", "50"+kb.Enter)
	p.await(`$('story').querySelector('img')?.naturalWidth`)
	require.Contains(t, p.text("story"), "violation: linearizable")
	p.keys("#story button", kb.Enter)
	require.Equal(t, "violation", p.text("verdict"))
	p.sameAsTheCommand()
	p.noBarriers()
}

func (s served) everyProtocol(t *testing.T) {
	p := s.open(t, "")
	require.Contains(t, p.value("source"), "protocol: lock", "the page opens with the module's own")
	require.Contains(t, p.text("nodes"), "lease", "the state view has the fields of its Inspect method")
	require.Equal(t, "pass", p.text("verdict"))
	catalog, sources := experiments.Catalog(), map[string][]string{}
	for _, source := range ask[[]string](p, `(await import('./engine.js')).contents.Scenarios.slice(1).filter((s) => !s.Files?.length).map((s) => s.Source)`) {
		one, err := catalog.Read("listed.yaml", []byte(source))
		require.NoError(t, err)
		sources[one.Protocol] = append(sources[one.Protocol], source)
	}
	for _, protocol := range catalog.Protocols() {
		if _, external := protocol.Params().(scenario.External); external {
			continue
		}
		if sources[protocol.Name] == nil {
			sources[protocol.Name] = []string{"{protocol: " + protocol.Name + ", nodes: 4, duration: 2s}"}
		}
		if testing.Short() {
			sources[protocol.Name] = sources[protocol.Name][:1]
		}
		for _, source := range sources[protocol.Name] {
			one, err := catalog.Read("listed.yaml", []byte(source))
			require.NoError(t, err)
			plan, err := one.Plan(1)
			require.NoError(t, err)
			o, err := plan.Execute(scenario.Execution{Quick: true})
			require.NoError(t, err)
			p.paste(source)
			p.idle()
			require.Equal(t, scenario.Hex(o.Result.Digest), p.digest(), "%s\n%s", p.text("notice"), source)
			assert.True(t, o.Overall() != sim.Pass || o.Result.Now == 0 || ask[sim.Time](p, `session.now`) < o.Result.Now, "it opens too late for an act:\n%s", source)
		}
	}
}

func (s served) wrong(t *testing.T) {
	p := s.open(t, welcome)
	link, shown := ask[string](p, `location.hash`), p.digest()
	p.paste("protocol: raft\nnodes: <img src=x>\n")
	p.idle()
	require.Contains(t, p.text("notice"), `2:8: $.nodes: got "<img src=x>"`)
	p.noBarriers()
	p.click("#notice button")
	require.Equal(t, "nodes: <img src=x>", ask[string](p, `$('source').value.slice($('source').selectionStart, $('source').selectionEnd)`))
	require.Equal(t, shown, p.digest())

	p.paste("protocol: raft\nnodes: 5\nduration: 100d\nfaults: [{kind: crash, node: 0, at: 99d}]\n")
	p.await(`$('notice').textContent.includes('will take about')`)
	p.click("#notice button:nth-child(2)")
	require.NotEqual(t, shown, p.digest(), p.text("notice"))

	older := strings.Replace(link, "v="+scenario.Version, "v=0.0.1", 1)
	require.Contains(t, s.open(t, older).text("notice"), "The run is the same.")
	require.Contains(t, s.open(t, strings.Replace(older, shown, "0000000000000000", 1)).text("notice"), "they run differently here")
	require.Contains(t, s.open(t, link[:len(link)-20]).text("notice"), "cut short")
}
