# kits
