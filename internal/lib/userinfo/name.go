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

// ShownName returns the name of a config or a topic as it may be printed. A line that was split at the wrong place leaves a
// value in the name, so ShownName hides what follows a separator. It hides the whole name if looksSecret reports true for
// the part before the separator. A nil looksSecret is for names that people choose freely, such as those of topics.
func ShownName(name string, looksSecret func(string) bool) string {
	key, rest := CutName(name)
	if looksSecret != nil {
		word := strings.TrimSpace(key)
		isPadded := rest != "" && strings.Trim(rest, "=") == "" && !strings.Contains(word, ".") // as Base64 is
		if looksSecret(word) || isPadded && looksSecret(word+rest) {
			return Redacted
		}
	}

	if at := strings.IndexByte(key, '@'); at >= 0 {
		key, rest = name[:at], name[at:]
	}
	switch {
	case rest == "" || strings.TrimSpace(rest[1:]) == "":
		return name
	case strings.IndexByte("=:@ ", rest[0]) >= 0:
		return key + rest[:1] + Redacted
	}
	return key + " " + Redacted
}
