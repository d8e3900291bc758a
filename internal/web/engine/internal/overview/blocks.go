package overview

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"lightcone/internal/stats"
	"lightcone/models/reliability"
)

// maxBlocks is the size of the largest block diagram that the page draws, counting components and groups.
const maxBlocks = 40

// Block is a node, or a group that works if at least Need of its blocks work. A series needs all, and a parallel group one.
type Block struct {
	Node   int      // if there are no Blocks
	Need   int      `json:",omitempty"`
	Blocks []*Block `json:",omitempty"`
}

// token matches a quoted name, a word or number, or a punctuation mark other than a comma.
var token = regexp.MustCompile(`"(\\.|[^"\\])*"|[\w.]+|[^\s,]`)

// blocksOf returns the structure of a diagram whose components are nodes with an availability of 1. It returns nil if the
// diagram is too large, or has anything but series, parallel and k-of-n groups.
func blocksOf(d *reliability.Diagram) *Block {
	r := blockReader{tokens: token.FindAllString(d.String(), -1), named: map[string]*Block{}}
	return r.block()
}

// blockReader reads the canonical form of a diagram, such as "series(n0=1, db=kofn(2, n0, n1=1, n2=1))". That form
// defines each name where it first occurs.
type blockReader struct {
	tokens []string
	named  map[string]*Block
}

func (r *blockReader) next() string {
	if len(r.tokens) == 0 {
		return ""
	}
	first := r.tokens[0]
	r.tokens = r.tokens[1:]
	return first
}

func (r *blockReader) accept(want string) bool {
	found := len(r.tokens) > 0 && r.tokens[0] == want
	if found {
		r.next()
	}
	return found
}

func (r *blockReader) block() *Block {
	word := r.next()
	if r.accept("(") {
		return r.group(word)
	}
	if r.accept("=") {
		r.named[word] = r.definition(word)
	}
	return r.named[word]
}

func (r *blockReader) definition(name string) *Block {
	if r.accept("1") {
		return &Block{Node: nodeOf(name)}
	}
	return r.block()
}

func (r *blockReader) group(kind string) *Block {
	b := &Block{Need: 1}
	switch kind {
	case "series", "parallel":
	case "kofn":
		b.Need, _ = strconv.Atoi(r.next())
	default:
		return nil
	}
	for !r.accept(")") {
		inner := r.block()
		if inner == nil {
			return nil
		}
		b.Blocks = append(b.Blocks, inner)
		if b.size() > maxBlocks {
			return nil
		}
	}
	if kind == "series" {
		b.Need = len(b.Blocks)
	}
	return b
}

// nodeOf returns 3 for "n3". A scenario's diagram has no other components.
func nodeOf(name string) int {
	id, _ := strconv.Atoi(strings.TrimPrefix(name, "n"))
	return id
}

func (b *Block) size() int {
	size := 1
	for _, inner := range b.Blocks {
		size += inner.size()
	}
	return size
}

// formula returns the textbook formula for a block, given the availability of each node. used collects the nodes seen so far.
// There is no short formula if a node occurs twice, or if the blocks of a k-of-n group differ.
func (b *Block) formula(available []float64, used map[int]bool) (text string, ok bool) {
	if b.Blocks == nil {
		repeated := used[b.Node]
		used[b.Node] = true
		return probability(available[b.Node]), !repeated
	}
	terms := make([]string, len(b.Blocks))
	for i, inner := range b.Blocks {
		if terms[i], ok = inner.formula(available, used); !ok {
			return "", false
		}
		if inner.Blocks != nil {
			terms[i] = "(" + terms[i] + ")"
		}
	}
	switch b.Need {
	case len(terms):
		return product(terms), true
	case 1:
		for i := range terms {
			terms[i] = complement(terms[i])
		}
		return "1 − " + product(terms), true
	}
	return binomialTail(b.Need, len(terms), terms[0]), allEqual(terms)
}

// binomialTail writes the probability that at least k of n blocks work, if each has the availability a.
func binomialTail(k, n int, a string) string {
	sum := power(a, n)
	for down := 1; down <= n-k; down++ {
		sum += fmt.Sprintf(" + %.0f × %s × %s", stats.Choose(n, down), power(a, n-down), power(complement(a), down))
	}
	return sum
}

func complement(term string) string { return "(1 − " + term + ")" }

func allEqual(terms []string) bool {
	return !slices.ContainsFunc(terms, func(t string) bool { return t != terms[0] })
}

func product(terms []string) string {
	if allEqual(terms) {
		return power(terms[0], len(terms))
	}
	return strings.Join(terms, " × ")
}

func power(base string, exponent int) string {
	if exponent == 1 {
		return base
	}
	superscripts := []rune("⁰¹²³⁴⁵⁶⁷⁸⁹")
	return base + strings.Map(func(digit rune) rune { return superscripts[digit-'0'] }, strconv.Itoa(exponent))
}
