// Package readme has only tests: the examples of the README and of the pages in fsm, which package docgen copies there.
package readme
