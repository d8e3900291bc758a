//go:build browser

package browsertest

import (
	"context"
	"encoding/json"
	"testing"

	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/cdproto/page"
	"github.com/chromedp/chromedp"
)

// Browser opens tabs.
type Browser interface {
	// Open opens an empty tab, under the rules of [Tab].
	Open(t *testing.T, url string) Page
}

// Page is a tab in either browser. Positions and sizes are in CSS pixels.
type Page interface {
	Navigate(url string) error
	// Evaluate awaits a JavaScript expression, and decodes its value as JSON.
	Evaluate(expression string, value any) error
	Click(x, y float64) error
	// Press presses a key, which is a character or a constant of package kb.
	Press(key string, withShift bool) error
	Resize(width, height int64) error
	Screenshot() (png []byte, err error)

	// Prefer sets a media feature such as prefers-color-scheme. Firefox returns errors.ErrUnsupported.
	Prefer(feature, value string) error
	// Inject runs a script in every frame. Firefox returns errors.ErrUnsupported.
	Inject(script string) error
}

// Chromium starts Chromium for the test.
func Chromium(t *testing.T, width int) Browser { return chromium{Start(t, width)} }

type chromium struct{ ctx context.Context }

func (b chromium) Open(t *testing.T, url string) Page { return chromiumPage{Tab(t, b.ctx, url)} }

type chromiumPage struct{ ctx context.Context }

func (p chromiumPage) Navigate(url string) error { return chromedp.Do(p.ctx, chromedp.Navigate(url)) }

func (p chromiumPage) Evaluate(expression string, value any) error {
	text, err := chromedp.Run(p.ctx, chromedp.Evaluate[string](asJSON(expression), chromedp.EvalAwaitPromise))
	if err != nil {
		return err
	}
	return json.Unmarshal([]byte(text), value)
}

// asJSON wraps an expression so that its value is a string of JSON. An undefined value is an error.
func asJSON(expression string) string {
	return "Promise.resolve(" + expression + ").then((value) => JSON.stringify(value) ?? 'undefined')"
}

func (p chromiumPage) Click(x, y float64) error {
	return chromedp.Do(p.ctx, chromedp.MouseClickXY(x, y))
}

func (p chromiumPage) Press(key string, withShift bool) error {
	if withShift {
		return chromedp.Do(p.ctx, chromedp.KeyEvent(key, chromedp.KeyModifiers(chromedp.ModifierShift)))
	}
	return chromedp.Do(p.ctx, chromedp.KeyEvent(key))
}

func (p chromiumPage) Resize(width, height int64) error {
	return chromedp.Do(p.ctx, chromedp.EmulateViewport(width, height))
}

func (p chromiumPage) Screenshot() ([]byte, error) {
	return chromedp.Run(p.ctx, chromedp.CaptureScreenshot())
}

func (p chromiumPage) Prefer(feature, value string) error {
	features := []*emulation.MediaFeature{{Name: feature, Value: value}}
	_, err := chromedp.Call(p.ctx, emulation.SetEmulatedMedia, emulation.SetEmulatedMediaParams{Features: features})
	return err
}

func (p chromiumPage) Inject(script string) error {
	params := page.AddScriptToEvaluateOnNewDocumentParams{Source: script, RunImmediately: new(true)}
	_, err := chromedp.Call(p.ctx, page.AddScriptToEvaluateOnNewDocument, params)
	return err
}
