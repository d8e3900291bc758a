// Package studies embeds the scenarios of the built-in studies.
package studies

import "embed"

// FS holds TOPIC/NAME/scenario.yaml.
//
//go:embed */*/scenario.yaml */trace-replay/nodes.csv
var FS embed.FS
