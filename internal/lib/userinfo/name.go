package userinfo

import "strings"

// nameLetters are the characters of the names of configs and parameters.
const nameLetters = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789" + joiners

// longestName is the length of the longest name that is printed whole, in bytes.
const longestName = 255

// CutName splits the name of a config where a value may have run into it, as in "ssl.key.password: hunter2". rest begins
// with the separator, and must not be printed. It is empty for an ordinary name. A name of more than 255 bytes is split there.
func CutName(name string) (key, rest string) {
	const separators = "=: \t\r\n"
	end := min(len(name), longestName)
	for i := len(name) - len(strings.TrimLeft(name, separators)); i < end; i++ {
		isSeparator := strings.IndexByte(separators, name[i]) >= 0
		if isSeparator || strings.IndexByte(nameLetters, name[i]) < 0 && endsInSecretName(name[:i]) {
			return name[:i], name[i:]
		}
	}
	return name[:end], name[end:]
}
