wavetank_fuzz(text_fuzz_forms text_fuzz.cc corpus LIBS wavetank_core_text)
