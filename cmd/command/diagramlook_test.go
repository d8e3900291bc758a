package command

import (
	"fmt"
	"math"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// numbersIn returns the numbers of each match of a pattern, in which # stands for a number.
func numbersIn(svg, pattern string) (matches [][]float64) {
	expression := regexp.MustCompile(strings.ReplaceAll(pattern, "#", `([\d.]+)`))
	for _, match := range expression.FindAllStringSubmatch(svg, -1) {
		var numbers []float64
		for _, text := range match[1:] {
			x, _ := strconv.ParseFloat(text, 64) // the pattern matches only numbers
			numbers = append(numbers, x)
		}
		matches = append(matches, numbers)
	}
	return matches
}

func TestStampsCoverNoArrow(t *testing.T) {
	const threeNodes = `
protocol: vector
nodes: 3
params:
  execution:
    events: [P1 P2 P3, Q1 Q2 Q3 Q4 Q5, R1 R2]
    messages: [P1 -> Q1, R1 -> Q2, Q3 -> P2, P3 -> Q4, R2 -> Q5]`
	for nodes, source := range map[int]string{3: threeNodes, 4: givenInput(t, "vector-four.yaml")} {
		_, svg, _ := onScenario(t, "trace", source, "--format", "svg")
		lines := numbersIn(svg, `class="bookline" d="M# #L# #"`)
		for _, head := range numbersIn(svg, `points="#,# #,# #,#"`) {
			lines = append(lines, head[:4], head[2:], []float64{head[0], head[1], head[4], head[5]})
		}
		stamps := numbersIn(svg, `x="#" y="#">\[`)
		require.NotEmpty(t, lines)
		require.NotEmpty(t, stamps)
		halfWidth := (12.4*float64(nodes) + 6) / 2 // digits, spaces and brackets in DejaVu Sans at 13px
		for _, stamp := range stamps {
			for _, line := range lines {
				for share := 0.0; share <= 1; share += 0.005 {
					dx := line[0] + share*(line[2]-line[0]) - stamp[0]
					dy := line[1] + share*(line[3]-line[1]) - stamp[1]
					if math.Abs(dx) < halfWidth && dy > -10 && dy < 2 {
						t.Fatalf("%d nodes: the stamp at %v covers the line %v", nodes, stamp, line)
					}
				}
			}
		}
	}
}

// Three-phase commit declares five roles, and precommitted is the last. It is not the fifth to appear.
func TestRoleHasItsDeclaredColorInSVGAndViewer(t *testing.T) {
	const source = "{protocol: three-phase-commit, nodes: 3, duration: 1s, network: {latency: 10ms}}"
	_, html, _ := onScenario(t, "trace", source, "--format", "html")
	require.Contains(t, html, `{"role":"precommitted","leads":false,"shade":4}`)
	color := regexp.MustCompile(`--role-5: (#\w+)`).FindStringSubmatch(html)[1]

	_, svg, _ := onScenario(t, "trace", source, "--format", "svg")
	require.Contains(t, svg, `class="role4"`)
	require.Contains(t, svg, fmt.Sprintf(".role4{stroke:%s;", color))
}
