// Package site builds and serves the interactive web page. See docs/howto/prepare-a-lecture.md.
//
// The page is the web directory, which needs no build step, plus the viewer from package trace. It runs scenarios in
// engines (package engine) that are compiled to WebAssembly, so building the page needs Go and the source. The user's own
// protocols and etcd's Raft have separate engines, and a browser fetches only the engines that it needs.
package site
