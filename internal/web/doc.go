// Package web groups the two halves of the web page. Package site builds and serves its files, and package engine runs
// scenarios in the browser, as WebAssembly. The page of a saved report belongs in the group draw.
package web
