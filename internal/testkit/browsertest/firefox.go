//go:build browser

package browsertest

import (
	"bufio"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"io"
	"math"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/chromedp/chromedp/kb"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// firefoxPreferences turn off the background networking. Under remote control, Firefox turns off further services by itself.
const firefoxPreferences = `
user_pref("network.dns.disabled", true);
user_pref("network.trr.mode", 5);
user_pref("network.proxy.type", 0);
user_pref("network.captive-portal-service.enabled", false);
user_pref("network.connectivity-service.enabled", false);
user_pref("services.settings.server", "data:,#remote-settings-dummy/v1");
user_pref("app.normandy.enabled", false);
user_pref("browser.region.network.url", "");
user_pref("browser.safebrowsing.malware.enabled", false);
user_pref("browser.safebrowsing.phishing.enabled", false);
user_pref("datareporting.policy.dataSubmissionEnabled", false);
user_pref("datareporting.healthreport.uploadEnabled", false);
user_pref("dom.push.connection.enabled", false);
user_pref("extensions.update.enabled", false);
user_pref("media.gmp-manager.updateEnabled", false);
user_pref("ui.useOverlayScrollbars", 1); // as on a phone, and as in headless Chromium, scroll bars take no room
`

type firefox struct {
	*bidi
	width int64

	tabsMu sync.Mutex
	tabs   map[string]*tab // by the ID of the tab, or of a frame in it
}

// Firefox starts Firefox for the test.
func Firefox(t *testing.T, width int) Browser {
	t.Helper()
	esr, _ := exec.LookPath("firefox-esr")
	plain, _ := exec.LookPath("firefox")
	path := cmp.Or(esr, plain)
	require.NotEmpty(t, path, "no Firefox: install it (Debian: apt-get install firefox-esr)")
	profile := t.TempDir()
	require.NoError(t, os.WriteFile(filepath.Join(profile, "user.js"), []byte(firefoxPreferences), 0o644))

	cmd := exec.Command(path, "--headless", "--no-remote", "--profile", profile, "--remote-debugging-port", "0", "about:blank")
	// Without the last variable, a release of Firefox ignores services.settings.server.
	cmd.Env = append(os.Environ(), "HOME="+profile, "MOZ_CRASHREPORTER_DISABLE=1", "MOZ_REMOTE_SETTINGS_DEVTOOLS=1")
	output, err := cmd.StderrPipe()
	require.NoError(t, err)
	require.NoError(t, cmd.Start())
	kill := func() { _ = cmd.Process.Kill() } // it may have ended already
	t.Cleanup(func() {
		defer time.AfterFunc(time.Minute, kill).Stop()
		_ = cmd.Wait() // the exit status says nothing about the page
	})
	defer time.AfterFunc(tabTimeout, kill).Stop()

	f := &firefox{width: int64(width), tabs: map[string]*tab{}}
	f.bidi, err = dialBidi(t.Context(), addressIn(output)+"/session", f.onEvent)
	require.NoError(t, err, "Firefox does not start")
	t.Cleanup(func() {
		_ = f.call(context.Background(), "browser.close", object{}, nil) // the connection may close before the reply
		_ = f.conn.CloseNow()
	})
	require.NoError(t, f.call(t.Context(), "session.new", object{"capabilities": object{}}, nil))
	events := []string{"browsingContext.contextCreated", "log.entryAdded", "network.beforeRequestSent"}
	require.NoError(t, f.call(t.Context(), "session.subscribe", object{"events": events}, nil))
	return f
}

// addressIn returns the address that Firefox prints once it listens, or "" if it ends before. It discards the further output.
func addressIn(output io.Reader) string {
	for lines := bufio.NewScanner(output); lines.Scan(); {
		if address, ok := strings.CutPrefix(lines.Text(), "WebDriver BiDi listening on "); ok {
			go io.Copy(io.Discard, output)
			return address
		}
	}
	return ""
}

func (f *firefox) onEvent(method string, params json.RawMessage) {
	var e struct {
		Context, Parent, Text string
		Source                struct{ Context string }
		Request               struct{ URL string }
	}
	if json.Unmarshal(params, &e) != nil {
		return
	}
	f.tabsMu.Lock()
	defer f.tabsMu.Unlock()
	if parent := f.tabs[e.Parent]; parent != nil {
		f.tabs[e.Context] = parent
	}
	p := f.tabs[cmp.Or(e.Context, e.Source.Context)]
	if p == nil {
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	switch method {
	case "network.beforeRequestSent":
		p.requests = append(p.requests, e.Request.URL)
	case "log.entryAdded":
		p.complaints = append(p.complaints, e.Text)
	}
}

func (f *firefox) Open(t *testing.T, url string) Page {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), tabTimeout)
	t.Cleanup(cancel)
	var created struct{ Context string }
	// A tab in the background would get no animation frames.
	require.NoError(t, f.call(ctx, "browsingContext.create", object{"type": "window"}, &created))
	p := firefoxPage{f.bidi, ctx, created.Context}
	watched := &tab{t: t, url: url}
	f.tabsMu.Lock()
	f.tabs[p.id] = watched
	f.tabsMu.Unlock()
	t.Cleanup(func() {
		watched.checkQuiet()
		assert.NoError(t, p.do("browsingContext.close", object{}, nil))
	})
	require.NoError(t, p.Resize(f.width, 800))
	return p
}

type firefoxPage struct {
	browser *bidi
	ctx     context.Context
	id      string
}

// do sends a command that is about this tab.
func (p firefoxPage) do(method string, params object, result any) error {
	params["context"] = p.id
	return p.browser.call(p.ctx, method, params, result)
}

func (p firefoxPage) Navigate(url string) error {
	return p.do("browsingContext.navigate", object{"url": url, "wait": "complete"}, nil)
}

func (p firefoxPage) Evaluate(expression string, value any) error {
	var answer struct {
		Type             string
		Result           struct{ Value string }
		ExceptionDetails struct{ Text string }
	}
	params := object{"expression": asJSON(expression), "target": object{"context": p.id}, "awaitPromise": true}
	if err := p.browser.call(p.ctx, "script.evaluate", params, &answer); err != nil {
		return err
	}
	if answer.Type == "exception" {
		return errors.New(answer.ExceptionDetails.Text)
	}
	return json.Unmarshal([]byte(answer.Result.Value), value)
}

// perform sends the actions of one device, which is "pointer" or "key".
func (p firefoxPage) perform(device string, actions ...object) error {
	return p.do("input.performActions", object{"actions": []object{{"type": device, "id": device, "actions": actions}}}, nil)
}

func (p firefoxPage) Click(x, y float64) error {
	move := object{"type": "pointerMove", "x": math.Round(x), "y": math.Round(y)}
	return p.perform("pointer", move, object{"type": "pointerDown", "button": 0}, object{"type": "pointerUp", "button": 0})
}

// webDriverKeys has WebDriver's codes for the keys that are no characters.
var webDriverKeys = map[string]string{
	kb.Backspace: "\ue003", kb.Tab: "\ue004", kb.Enter: "\ue006", kb.Shift: "\ue008", kb.End: "\ue010", kb.Home: "\ue011",
	kb.ArrowLeft: "\ue012", kb.ArrowUp: "\ue013", kb.ArrowRight: "\ue014", kb.ArrowDown: "\ue015",
}

func (p firefoxPage) Press(key string, withShift bool) error {
	action := func(kind, key string) object { return object{"type": kind, "value": cmp.Or(webDriverKeys[key], key)} }
	if withShift {
		return p.perform("key", action("keyDown", kb.Shift), action("keyDown", key), action("keyUp", key), action("keyUp", kb.Shift))
	}
	return p.perform("key", action("keyDown", key), action("keyUp", key))
}

func (p firefoxPage) Resize(width, height int64) error {
	return p.do("browsingContext.setViewport", object{"viewport": object{"width": width, "height": height}}, nil)
}

func (p firefoxPage) Screenshot() ([]byte, error) {
	var shot struct{ Data []byte }
	err := p.do("browsingContext.captureScreenshot", object{}, &shot)
	return shot.Data, err
}

func (firefoxPage) Prefer(string, string) error { return errors.ErrUnsupported }
func (firefoxPage) Inject(string) error         { return errors.ErrUnsupported }
