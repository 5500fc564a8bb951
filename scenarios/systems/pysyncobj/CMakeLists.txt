# pysyncobj
