# Makes each JSON object a record, and defines member, which returns the value of one of its members. A brace ends no
# record if its line has an open string. Of the escapes in a string, member reads those that a name can have.
BEGIN { RS = "}"; meant["u0026"] = "&"; meant["u003c"] = "<"; meant["u003e"] = ">" }
  { bare = $0; if (sub(/^.*\n/, "", bare)) quotes = 0; gsub(/\\./, "", bare); quotes += gsub(/"/, "", bare) }
  quotes % 2 { held = held $0 "}"; next }
  held != "" { $0 = held $0; held = "" }
  function member(name, text, value, escape) {
    if (!match($0, "\"" name "\": *(\"([^\"\\\\]|\\\\.)*|[^\",\n]*)")) return ""
    text = substr($0, RSTART, RLENGTH); sub(/^[^:]*: *"?/, "", text)
    while (match(text, /\\(u0026|u003[ce]|.)/)) {
      escape = substr(text, RSTART + 1, RLENGTH - 1)
      value = value substr(text, 1, RSTART - 1) (escape in meant ? meant[escape] : escape); text = substr(text, RSTART + RLENGTH)
    }
    return value text
  }
