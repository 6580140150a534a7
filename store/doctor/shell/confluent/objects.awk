# Makes each JSON object a record, and defines member, which returns the value of one of its members.
BEGIN { RS = "}" }
  function member(name, text) {
    if (!match($0, "\"" name "\": *\"?[^\",\n]*")) return ""
    text = substr($0, RSTART, RLENGTH); sub(/^[^:]*: *"?/, "", text); return text
  }
