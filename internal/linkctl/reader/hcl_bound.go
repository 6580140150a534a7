package reader

import (
	"fmt"
	"regexp"

	"github.com/hashicorp/hcl/v2"
	"github.com/hashicorp/hcl/v2/hclsyntax"

	"github.com/clusterlink-go/clusterlink/internal/lib/codes"
	"github.com/clusterlink-go/clusterlink/link"
)

// Limits for the operators in an expression, the tokens in a file, and the digits of a number. The
// parser recurses into operators and brackets; a bracket counts as hclBracket operators. It needs about 1.5 kB
// for each word.
const (
	maxHCLChain  = 1000
	hclBracket   = 5
	maxHCLTokens = 120_000
	maxHCLNumber = 1000
	// maxHCLJoined is how many bytes the parser may copy while it joins the parts of a text one by one.
	maxHCLJoined = 128 << 20
)

// hclToken matches a comment, a word, a sign or the end of a line.
var hclToken = regexp.MustCompile(`(?m)^[ \t]*(?:#|//).*|[\pL\pN_][\pL\pN_-]*|[^ \t\r]`)

// hclLevel is an open bracket, quote or template. The first level is the file.
type hclLevel struct {
	kind hclsyntax.TokenType
	// before counts the open operators around it, chain these and its own.
	before, chain int
	// text is the length of its text, plus the memory that the parser needs for each part.
	text int
}

// checkHCLBounds returns a problem if the parser would need too much time or memory, otherwise nil. The parser
// has no limits of its own.
func checkHCLBounds(data []byte) *link.Finding {
	if len(data) > maxHCLTokens { // a token has at least one byte
		if all := hclToken.FindAllIndex(data, maxHCLTokens+1); len(all) > maxHCLTokens {
			return &link.Finding{
				Code: codes.MalformedTerraform, Offset: link.OffsetAt(all[maxHCLTokens][0]),
				Detail: fmt.Sprintf("the file has more than %d HCL tokens", maxHCLTokens), Cure: "Split it into several files.",
			}
		}
	}

	open, joined := []hclLevel{{kind: hclsyntax.TokenOBrace}}, 0
	list, _ := hclsyntax.LexConfig(data, "", hcl.InitialPos) // the parser reports what the lexer can't read
	for i, t := range list {
		in := &open[len(open)-1]
		detail := ""
		switch t.Type {
		case hclsyntax.TokenOBrack, hclsyntax.TokenOBrace, hclsyntax.TokenOParen, hclsyntax.TokenTemplateInterp, hclsyntax.TokenTemplateControl, hclsyntax.TokenOQuote, hclsyntax.TokenOHeredoc:
			if t.Type == hclsyntax.TokenTemplateControl { // its beginning and end are separate tokens
				in.chain++
			}
			open = append(open, hclLevel{kind: t.Type, before: in.chain + hclBracket, chain: in.chain + hclBracket})
		case hclsyntax.TokenCBrack, hclsyntax.TokenCBrace, hclsyntax.TokenCParen, hclsyntax.TokenTemplateSeqEnd, hclsyntax.TokenCQuote, hclsyntax.TokenCHeredoc:
			open = open[:max(len(open)-1, 1)]
		case hclsyntax.TokenMinus, hclsyntax.TokenBang, hclsyntax.TokenQuestion, hclsyntax.TokenDoubleColon:
			in.chain++
		case hclsyntax.TokenStar:
			if i > 0 && list[i-1].Type == hclsyntax.TokenOBrack { // a splat
				open[len(open)-2].chain++
			}
		case hclsyntax.TokenComma:
			in.chain = in.before
		case hclsyntax.TokenNewline:
			if in.kind == hclsyntax.TokenOBrace { // otherwise the expression continues
				in.chain = in.before
			}
		case hclsyntax.TokenQuotedLit, hclsyntax.TokenStringLit:
			const part = 16 // the memory of one part in the parser's list
			in.text += len(t.Bytes) + part
			if joined += in.text; joined > maxHCLJoined {
				detail = "a string has too many lines and escapes"
			}
		case hclsyntax.TokenNumberLit:
			if len(t.Bytes) > maxHCLNumber {
				detail = fmt.Sprintf("a number has more than %d digits", maxHCLNumber)
			}
		}
		if open[len(open)-1].chain > maxHCLChain {
			detail = fmt.Sprintf("an expression has more than %d operators and conditions, or more than %d brackets in each other", maxHCLChain, maxHCLChain/hclBracket)
		}
		if detail != "" {
			return &link.Finding{Code: codes.MalformedTerraform, Offset: link.OffsetAt(t.Range.Start.Byte), Detail: detail}
		}
	}
	return nil
}
