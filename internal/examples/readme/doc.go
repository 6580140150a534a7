// Package readme has only tests: the examples of the README and of other pages, which package docgen copies there.
package readme
