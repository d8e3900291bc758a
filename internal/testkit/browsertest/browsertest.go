//go:build browser

// Package browsertest opens pages in Chromium or Firefox, for tests with the browser build tag. Tests that need only a [Page] run in
// both. Neither browser looks up host names, so a page can load only from the loopback interface.
package browsertest

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/log"
	"github.com/chromedp/cdproto/network"
	"github.com/chromedp/cdproto/runtime"
	"github.com/chromedp/chromedp"
	"github.com/stretchr/testify/require"
)

// Start starts Chromium for the test. Open each page with [Tab].
func Start(t *testing.T, width int) context.Context {
	t.Helper()
	path := findBrowser()
	require.NotEmpty(t, path, "no browser: install chromium (Debian: apt-get install chromium), or run without -tags browser")
	options := append(chromedp.DefaultExecAllocatorOptions[:],
		chromedp.ExecPath(path), chromedp.Flag("no-sandbox", os.Geteuid() == 0), chromedp.DisableGPU, chromedp.NoFirstRun, chromedp.WindowSize(width, 900),
		chromedp.Flag("disable-background-networking", true), chromedp.Flag("disable-component-update", true), chromedp.Flag("disable-sync", true),
		chromedp.Flag("disable-quic", true), chromedp.Flag("host-resolver-rules", "MAP * ~NOTFOUND, EXCLUDE 127.0.0.1, EXCLUDE localhost"))
	ctx, cancel := chromedp.NewExecAllocator(context.Background(), options...)
	t.Cleanup(cancel)
	ctx, cancel = chromedp.NewContext(ctx)
	t.Cleanup(cancel)
	require.NoError(t, chromedp.Do(ctx), "the browser does not start")
	return ctx
}

func findBrowser() string {
	for _, name := range []string{"chromium", "chromium-browser", "google-chrome"} {
		if path, err := exec.LookPath(name); err == nil {
			return path
		}
	}
	return ""
}

// tabTimeout limits the life of a tab.
const tabTimeout = 20 * time.Minute

// tab records a page's requests and errors.
type tab struct {
	t   *testing.T
	url string

	mu         sync.Mutex
	requests   []string
	complaints []string
}

// Tab opens an empty tab. The test fails if the page requests anything other than data: URLs and URLs under url, or if
// it logs an error or a console message.
func Tab(t *testing.T, browser context.Context, url string) context.Context {
	t.Helper()
	tabContext, cancel := chromedp.NewContext(browser)
	t.Cleanup(cancel)
	require.NoError(t, chromedp.Do(tabContext))
	ctx, cancel := context.WithTimeout(tabContext, tabTimeout)
	t.Cleanup(cancel)
	p := &tab{t: t, url: url}
	require.NoError(t, chromedp.Listen(tabContext, p.listen))
	t.Cleanup(p.checkQuiet)
	_, err := chromedp.Call(ctx, network.Enable, network.EnableParams{})
	require.NoError(t, err)
	_, err = chromedp.Call(ctx, log.Enable, cdp.Empty{})
	require.NoError(t, err)
	return ctx
}

func (p *tab) listen(event any) {
	p.mu.Lock()
	defer p.mu.Unlock()
	switch e := event.(type) {
	case *network.EventRequestWillBeSent:
		p.requests = append(p.requests, e.Request.URL)
	case *network.EventWebSocketCreated:
		p.requests = append(p.requests, e.URL)
	case *runtime.EventExceptionThrown:
		p.complaints = append(p.complaints, fmt.Sprint(e.ExceptionDetails.Text, " ", e.ExceptionDetails.Exception.Description))
	case *runtime.EventConsoleAPICalled:
		p.complaints = append(p.complaints, consoleText(e))
	case *log.EventEntryAdded:
		p.complaints = append(p.complaints, e.Entry.Text)
	}
}

func consoleText(e *runtime.EventConsoleAPICalled) string {
	text := fmt.Sprintf("console.%s:", e.Type)
	for _, a := range e.Args {
		text += " " + string(a.Value)
	}
	return text
}

func (p *tab) checkQuiet() {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, url := range p.requests {
		if !strings.HasPrefix(url, p.url) && !strings.HasPrefix(url, "data:") {
			p.t.Errorf("the page asked for %s", url)
		}
	}
	if len(p.requests) == 0 {
		p.t.Error("no request was seen, not even for the page: nothing was watched")
	}
	for _, c := range p.complaints {
		p.t.Errorf("the page complained: %s", c)
	}
}
