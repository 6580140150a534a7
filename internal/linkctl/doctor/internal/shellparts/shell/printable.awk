# Replaces the control characters of ASCII, and in UTF-8 those of C1, and the marks that hide text or change its direction.
{ sub(/\r$/, ""); gsub("[\001-\010\013-\037\177]|\302[\200-\237]|\330\234|\342\200[\213-\217\250-\256]|\342\201[\240-\257]", "?"); print }
