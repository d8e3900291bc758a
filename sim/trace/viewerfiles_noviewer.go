//go:build noviewer

package trace

import "embed"

// viewerFiles holds only the style sheet, from which SVG diagrams take their colors, so writing HTML fails.
// The web page compiles its simulators this way, because it loads the viewer as a separate file.
//
//go:embed viewer/viewer.css
var viewerFiles embed.FS
