//! The order of hits, in several languages.

use crate::{Corpus, Ranking, asks_for_earlier};

/// A corpus of texts, latest first. `7|text` is a turn of thread 7.
fn corpus(texts: &[&str]) -> Corpus {
    let mut corpus = Corpus::default();
    for text in texts {
        let (thread, text) = text.split_once('|').unwrap_or(("", text));
        corpus.add_text(text);
        corpus.end_document(thread.parse().ok());
    }
    corpus
}

fn found(texts: &[&str], question: &str) -> Vec<usize> {
    Ranking::new(&corpus(texts), question).hits().iter().map(|hit| hit.document).collect()
}

#[test]
fn other_forms_of_a_word_match_and_function_words_do_not() {
    for (question, wanted, other) in [
        ("What did she say about the leaks?", "It is leaking", "What did the man say?"),
        ("Was war mit den Häusern?", "Das Haus ist kalt", "Was war mit dem Paket?"),
        ("Kocher", "Der Wasserkocher tropft", "Das Paket fehlt"),
        ("Wo ist die Kaffeemaschine?", "Die Maschine tropft", "Wo ist die Post?"),
        ("Qu'a-t-il dit des chevaux ?", "Mon cheval est là", "Qu'il est beau"),
        ("¿Qué dijo de la rotura?", "Hay roturas", "Qué de la casa"),
        ("Cosa ha detto della tazza?", "Le tazze sono rotte", "Cosa ha la casa"),
        ("O que disse da mesa?", "As mesas", "O que da casa"),
        ("Wat was er met de boeken?", "Het boek is nat", "Wat is er met de post"),
        ("Vad sa hon om bilen?", "Våra bilar", "Vad om hon"),
        ("Mitä hän sanoi talosta?", "Talossa on kylmä", "Mitä hän teki"),
        ("Co było z lampą?", "Nie ma lampy", "Co było z paczką"),
        ("Co bylo s lampou?", "To je lampa", "Co bylo s autem"),
        ("лампой", "Сломалась лампа", "Где посылка"),
        ("ΛΆΜΠΕΣ", "Η λάμπα έσπασε", "Το δέμα"),
        ("grosse cafe", "Größe, café", "Farbe"),
        ("wifi", "The Wi-Fi is down", "My wife"),
        ("hat", "I lost the red hat", "I hate that"),
        ("4711", "order 4711", "order 47110"),
        ("ｹﾄﾙ", "電気ケトルが壊れました", "荷物が届きません"),
        ("水壶", "我的水壶漏了", "我的包裹没到"),
        ("주전자", "주전자가 새요", "소포가 없어요"),
        ("กาต้มน้ำ", "กาต้มน้ำของฉันรั่ว", "พัสดุหาย"),
    ] {
        assert_eq!(found(&[other, wanted], question), [1], "{question}");
    }
}

#[test]
fn a_rare_word_outweighs_recency_which_decides_a_tie() {
    let texts = ["parcel late", "parcel late", "parcel late", "kettle late"];
    assert_eq!(found(&texts, "parcel kettle"), [3, 0, 1, 2]);
    assert_eq!(found(&["ticket B-17", "ticket A-17"], "A-17"), [1, 0]);
    assert_eq!(found(&texts, "?!"), [0; 0]);
    assert_eq!(found(&[], "kettle"), [0; 0]);
}

#[test]
fn a_turn_gains_from_its_own_conversation_alone() {
    let texts = ["1|refund today", "2|refund friday", "3|hello there", "2|kettle leaks"];
    assert_eq!(found(&texts, "kettle refund"), [3, 1, 0]);
    assert_eq!(found(&texts, "kettle"), [3, 1]);
}

#[test]
fn a_daily_event_leaves_room_for_others() {
    let mut texts = vec!["lesson booked"; 60];
    texts.push("the lesson was too hard for me");
    assert!(found(&texts, "lesson")[..10].contains(&60));
}

#[test]
fn an_excerpt_has_the_words_of_the_question() {
    let text = format!("{0}The kettle leaks. Swap it. {0}", "Nothing is new here. ".repeat(200));
    let corpus = corpus(&[&text]);
    assert_eq!(
        Ranking::new(&corpus, "kettles").excerpt(&text, 40),
        "… The kettle leaks. Swap it. …"
    );
    assert_eq!(Ranking::new(&corpus, "tea").excerpt(&text, 40), "Nothing is new here. …");
}

#[test]
fn some_questions_ask_for_an_earlier_value() {
    assert!(
        ["Where did he live before?", "Früher?", "以前の住所"].into_iter().all(asks_for_earlier)
    );
    assert!(!asks_for_earlier("Where does he live?"));
}

#[test]
fn a_match_has_all_words_of_one_wording() {
    let mut corpus = Corpus::default();
    for text in ["green teas", "black tea", "a green sofa", "espresso beans"] {
        corpus.add_text(text);
        corpus.end_document(None);
    }
    for (question, expected) in [
        ("tea", vec![0, 1]),
        ("the green tea", vec![0]),
        ("green tea | espresso | the |", vec![0, 3]),
        ("green coffee", vec![]),
    ] {
        let ranking = Ranking::new(&corpus, question);
        let matches = Vec::from_iter((0..4).filter(|document| ranking.is_match(*document)));
        assert_eq!(matches, expected, "{question}");
    }
}
