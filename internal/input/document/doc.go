// Package document parses YAML and JSON written by people, and reports problems with their positions.
//
// [Parse] builds a tree of [Value] nodes, each with its position. [Apply] sets values in the tree by path, as --set
// does. A [Schema] checks the tree's structure, and a [Decoder] fills Go structs from it. Struct fields may have types
// with a readable text form, such as [Duration], [Law] (a distribution), [Probability], [Size] and [Formula].
//
// Nothing stops at the first error. All are collected in [Problems], an error that prints each with its source line.
package document
