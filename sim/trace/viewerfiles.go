package trace

import "embed"

// viewerFiles holds the viewer's HTML, CSS and JavaScript, which need no build step.
//
//go:embed viewer
var viewerFiles embed.FS
