# Prints the name and status of each mirror topic or link in a list.
{ gsub(/[\047,]/, "") }
  /^Topic: / { for (i = 3; i < NF; i++) if ($i == "LinkName:" && $(i + 1) != link) next }
  /^(Link name|Topic): / {
    status = $1 == "Topic:" ? "UNKNOWN" : "ACTIVE"
    for (i = 3; i < NF; i++) if (tolower($i) == "state:" && $(i - 2) != "remote") status = toupper($(i + 1))
    gsub(/_/, "", status)
    if (status == "MIRROR") status = "ACTIVE"; else if (status != "PENDINGMIRROR") sub(/MIRROR$/, "", status)
    sub(/^(PENDING|LINK|SOURCE)/, "&_", status); sub(/SETUPFOR/, "SETUP_FOR_", status)
    print ($1 == "Topic:" ? $2 : $3), (/available: false/ ? "UNAVAILABLE" : status)
  }
  /^(Error|Exception)/ { exit 1 }
