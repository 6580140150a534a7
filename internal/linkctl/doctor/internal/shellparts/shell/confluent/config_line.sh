awk '{{config_line.awk}}'
