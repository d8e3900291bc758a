//go:build browser

package site_test

import (
	"encoding/base64"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/chromedp/chromedp/kb"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"lightcone/cmd/command"
	"lightcone/experiments"
	"lightcone/internal/testkit/browsertest"
)

// served is the page of a user's module, served as static files from a subfolder of an ordinary web server.
type served struct {
	browser  browsertest.Browser
	dir, url string
	module   string // the folder in which the page was written
	printed  string // the output of that command
}

func serve(t *testing.T, start func(t *testing.T, width int) browsertest.Browser) served {
	root := t.TempDir()
	lightcone(t, "new", filepath.Join(root, "mine"))
	write := exec.Command("go", "run", ".", "page", "../course")
	write.Dir = filepath.Join(root, "mine")
	out, err := write.CombinedOutput()
	require.NoError(t, err, "%s", out)
	server := httptest.NewServer(http.FileServer(http.Dir(root)))
	t.Cleanup(server.Close)
	return served{start(t, 1300), filepath.Join(root, "course"), server.URL + "/course/", write.Dir, string(out)}
}

// byPrintedCommand opens the page through the command that lightcone page prints.
func (s served) byPrintedCommand(t *testing.T) {
	_, line, found := strings.Cut(s.printed, ", or\n")
	require.True(t, found, s.printed)
	server := exec.Command("sh", "-c", strings.TrimSpace(line)+" --port 0")
	server.Dir = s.module
	server.SysProcAttr = &syscall.SysProcAttr{Setpgid: true} // go run leaves its child alive if it is killed alone
	output, err := server.StdoutPipe()
	require.NoError(t, err)
	require.NoError(t, server.Start())
	t.Cleanup(func() {
		assert.NoError(t, syscall.Kill(-server.Process.Pid, syscall.SIGKILL))
		assert.Error(t, server.Wait())
	})
	_, err = fmt.Fscanf(output, "the page is at %s", &s.url)
	require.NoError(t, err)
	require.Equal(t, digestOfTheCommand(t, "raft-wan", "7"), s.open(t, "#name=raft-wan&seed=7").digest())
}

func lightcone(t *testing.T, args ...string) string {
	var out, errs strings.Builder
	require.LessOrEqual(t, command.Run(experiments.Catalog(), args, &out, &errs), 1, errs.String())
	return out.String()
}

func digestOfTheCommand(t *testing.T, scenario, seed string) string {
	var summary struct{ Digest string }
	require.NoError(t, json.Unmarshal([]byte(lightcone(t, "run", scenario, "--seed", seed, "--json", "--out", filepath.Join(t.TempDir(), "out"))), &summary))
	return summary.Digest
}

type tab struct {
	*testing.T
	page browsertest.Page
}

func (s served) open(t *testing.T, fragment string) tab {
	p := tab{t, s.browser.Open(t, s.url)}
	require.NoError(t, p.page.Navigate(s.url+fragment))
	p.await(`performance.getEntriesByName('ready').length`)
	return p
}

func (p tab) resize(width, height int64) { require.NoError(p, p.page.Resize(width, height)) }
func (p tab) clickAt(x, y float64)       { require.NoError(p, p.page.Click(x, y)) }
func (p tab) pressKey(key string)        { require.NoError(p, p.page.Press(key, false)) }

// ask returns the value of an expression, which may use await, $ and session.
func ask[T any](p tab, format string, args ...any) T {
	p.Helper()
	expression := `(async () => { const { $ } = await import('./dom.js'), { session } = await import('./session.js'); return ` + fmt.Sprintf(format, args...) + `; })()`
	var v T
	require.NoError(p, p.page.Evaluate(expression, &v), format)
	return v
}

// await checks an expression on every frame until it is true, for at most two minutes.
func (p tab) await(expression string) {
	p.Helper()
	require.True(p, ask[bool](p, `await new Promise((done) => { setTimeout(done, 120000, false); (function look() { if (%s) done(true); else requestAnimationFrame(look); })(); })`, expression), expression)
}

// idle waits until the run has come, and has played from a cause to its effect.
func (p tab) idle() { p.await(`!document.body.matches('[data-busy], [data-replaying]')`) }

func (p tab) text(id string) string  { return ask[string](p, `$(%q).textContent`, id) }
func (p tab) value(id string) string { return ask[string](p, `$(%q).value`, id) }
func (p tab) digest() string         { return ask[string](p, `document.body.dataset.digest`) }

func (p tab) click(selector string) {
	p.Helper()
	p.await(fmt.Sprintf(`document.querySelector(%q)?.checkVisibility()`, selector))
	at := ask[[2]float64](p, `[document.querySelector(%q)].map((e) => {
		const middle = () => [e.getBoundingClientRect()].map((b) => [b.left + b.width / 2, b.top + b.height / 2])[0];
		if (!e.contains(document.elementFromPoint(...middle()))) e.scrollIntoView({ block: 'center', inline: 'center' });
		return middle();
	})[0]`, selector)
	p.clickAt(at[0], at[1])
	p.idle()
}

// keys tabs forward or backward to an element, and types into it.
func (p tab) keys(selector, keys string) {
	p.Helper()
	for range 200 {
		switch way := ask[int](p, `document.activeElement.compareDocumentPosition(document.querySelector(%q))`, selector); {
		case way == 0:
			for _, key := range keys {
				p.pressKey(string(key))
			}
			p.idle()
			return
		case way&2 != 0:
			require.NoError(p, p.page.Press(kb.Tab, true))
		default:
			p.pressKey(kb.Tab)
		}
	}
	p.Fatalf("the Tab key does not reach %s", selector)
}

func (p tab) paste(yaml string) { ask[bool](p, `$('source').value = %q, $('run').click(), true`, yaml) }

// choose opens a file.
func (p tab) choose(name, data string) {
	ask[bool](p, `await $('open').onchange({ target: { files: [new File([Uint8Array.from(atob(%q), (c) => c.charCodeAt(0))], %q)] } }), true`,
		base64.StdEncoding.EncodeToString([]byte(data)), name)
}

func (p tab) crowned() []string {
	return ask[[]string](p, `[...$('nodes').children].filter((n) => n.textContent.includes('♛')).map((n) => '#' + n.id)`)
}

// sameAsTheCommand checks that the command gets the page's digest when it runs the scenario shown on the page.
func (p tab) sameAsTheCommand() {
	p.Helper()
	file := filepath.Join(p.TempDir(), "shown.yaml")
	require.NoError(p, os.WriteFile(file, []byte(p.value("source")), 0o644))
	require.Equal(p, digestOfTheCommand(p.T, file, p.value("seed")), p.digest())
}

// noBarriers runs axe-core's accessibility checks on the page and its diagram, if LIGHTCONE_AXE is set.
func (p tab) noBarriers() {
	p.Helper()
	if os.Getenv("LIGHTCONE_AXE") == "" {
		p.Log("barriers are not looked for: make browser")
		return
	}
	axe, err := os.ReadFile(os.Getenv("LIGHTCONE_AXE"))
	require.NoError(p, err)
	require.NoError(p, p.page.Inject(string(axe)))
	for _, in := range []string{"window", "frames[0]"} {
		assert.Empty(p, ask[[]string](p, `(await %s.axe.run({ iframes: false, preload: false })).violations.flatMap((v) => v.nodes.map((n) => v.id + ': ' + n.html))`, in), in)
	}
}
