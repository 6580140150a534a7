// Package document reads JSON and YAML into trees whose values know where they stand in the file,
// also if the document is cut off or has mistakes. A [Fragment] is a text that knows the place of
// each of its bytes after quotes and escapes were removed.
package document
