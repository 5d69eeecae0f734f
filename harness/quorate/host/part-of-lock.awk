# Prints the entries of requirements.lock for the libraries in `wanted`, and for all that they need.
/^[a-z0-9]/ { split($0, words, "=="); name = words[1] }
/^ +#/ { needs[$NF] = needs[$NF] " " name }
!/^ *#/ { entry[name] = entry[name] $0 "\n" }

function print_all(list,    names, i) {
    for (i = split(list, names); i > 0; i--)
        if (!printed[names[i]]++) {
            printf "%s", entry[names[i]]
            print_all(needs[names[i]])
        }
}

END { print_all(wanted) }
